/**
 * The control state: {@link io.ashlar.metadata.state.ControlState} at one index of the log, and
 * queries across features. Immutable; only commands change it.
 */
@NullMarked
package io.ashlar.metadata.state;

import org.jspecify.annotations.NullMarked;
