/**
 * The NVMe/RDMA transport as a state machine over a {@code QueuePair}. Start at {@code
 * RdmaConnection}.
 */
@NullMarked
package io.ashlar.nvme.rdma;

import org.jspecify.annotations.NullMarked;
