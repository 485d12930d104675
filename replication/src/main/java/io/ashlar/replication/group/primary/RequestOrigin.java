package io.ashlar.replication.group.primary;

import io.ashlar.common.ProcessId;

/**
 * The process that sent a request, and the id under which it retains the request until the reply.
 */
public record RequestOrigin(ProcessId process, long requestId) {}
