/**
 * Finds nodes, links and devices that are far slower than their peers (docs/protocol.md, "Slow
 * components"). Start at {@link io.ashlar.replication.latency.LatencyMonitor}.
 */
@NullMarked
package io.ashlar.replication.latency;

import org.jspecify.annotations.NullMarked;
