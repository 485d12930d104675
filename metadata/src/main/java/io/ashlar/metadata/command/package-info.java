/**
 * Changes of the control state: {@link io.ashlar.metadata.command.Command} lists them, {@link
 * io.ashlar.metadata.command.ControlStateMachine} dispatches each to the rules of its subject
 * ({@code VolumeRules}, {@code PoolRules} ...), and an {@link io.ashlar.metadata.command.Outcome}
 * is the result. Pure, and independent of the Raft engine.
 */
@NullMarked
package io.ashlar.metadata.command;

import org.jspecify.annotations.NullMarked;
