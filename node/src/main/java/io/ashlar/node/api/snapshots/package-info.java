/** Handlers for snapshots, clones, schedules, exports and imports. */
@NullMarked
package io.ashlar.node.api.snapshots;

import org.jspecify.annotations.NullMarked;
