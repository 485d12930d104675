package io.ashlar.metadata.model;

import io.ashlar.common.NodeId;

/**
 * Who started or ended a job, and when.
 *
 * @param node that proposed it
 * @param millis since 1970, by that node's wall clock; for display only
 * @param byOperator whether an operator requested it
 */
public record JobStamp(NodeId node, long millis, boolean byOperator) {}
