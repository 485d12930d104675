/**
 * Splits of placement groups on one node (ADR 32). Start at {@link
 * io.ashlar.replication.split.SplitDevice}, which lets groups share their ancestor's chunks on a
 * device. {@link io.ashlar.replication.split.SplitOrder} says when a group may be opened.
 */
@NullMarked
package io.ashlar.replication.split;

import org.jspecify.annotations.NullMarked;
