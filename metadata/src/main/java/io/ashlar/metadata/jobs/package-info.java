/** The state and the commands of jobs and their settings. */
@NullMarked
package io.ashlar.metadata.jobs;

import org.jspecify.annotations.NullMarked;
