/** What the commands for snapshots, clones and schedules do. */
@NullMarked
package io.ashlar.metadata.snapshots.rules;

import org.jspecify.annotations.NullMarked;
