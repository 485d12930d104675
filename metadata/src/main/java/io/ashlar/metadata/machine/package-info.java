/**
 * The state machine, which passes each command to its feature's rules. Pure, and independent of
 * Raft.
 */
@NullMarked
package io.ashlar.metadata.machine;

import org.jspecify.annotations.NullMarked;
