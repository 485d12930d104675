/** The state and the commands of projects and quotas. */
@NullMarked
package io.ashlar.metadata.projects;

import org.jspecify.annotations.NullMarked;
