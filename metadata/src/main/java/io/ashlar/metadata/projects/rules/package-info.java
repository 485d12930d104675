/** What the commands for projects and quotas do. */
@NullMarked
package io.ashlar.metadata.projects.rules;

import org.jspecify.annotations.NullMarked;
