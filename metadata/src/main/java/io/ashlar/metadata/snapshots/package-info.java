/** The state and the commands of snapshots, clones and schedules. */
@NullMarked
package io.ashlar.metadata.snapshots;

import org.jspecify.annotations.NullMarked;
