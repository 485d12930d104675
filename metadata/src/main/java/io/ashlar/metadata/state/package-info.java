/**
 * The control state: {@link io.ashlar.metadata.state.ControlState} at one index of the log, its
 * records, and queries over them. Immutable; only commands change it.
 */
@NullMarked
package io.ashlar.metadata.state;

import org.jspecify.annotations.NullMarked;
