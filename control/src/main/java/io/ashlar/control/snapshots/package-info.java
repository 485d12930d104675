/** Snapshots, clones, schedules and imports. */
@NullMarked
package io.ashlar.control.snapshots;

import org.jspecify.annotations.NullMarked;
