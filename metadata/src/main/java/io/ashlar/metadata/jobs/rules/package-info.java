/** What the commands for jobs and their settings do. */
@NullMarked
package io.ashlar.metadata.jobs.rules;

import org.jspecify.annotations.NullMarked;
