/**
 * Detects faults of nodes, links, devices and threads, and limits the reactions to them
 * (docs/dev/protocol.md, "Faults and reactions"). Each detector turns its measurements into {@link
 * io.ashlar.replication.faults.Observation}s of a {@link io.ashlar.replication.faults.Symptom},
 * from which a {@link io.ashlar.replication.faults.Verdict} follows. {@link
 * io.ashlar.replication.faults.ReactionRule} says what a reaction may cost. Safety depends on none
 * of this. Start at {@link io.ashlar.replication.faults.FaultDetectors}.
 */
@NullMarked
package io.ashlar.replication.faults;

import org.jspecify.annotations.NullMarked;
