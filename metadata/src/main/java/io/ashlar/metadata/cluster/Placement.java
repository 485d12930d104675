package io.ashlar.metadata.cluster;

import io.ashlar.common.NodeId;
import java.util.SortedSet;

/** A group's targets and preferred primary. */
public record Placement(NodeId primary, SortedSet<NodeId> targets) {}
