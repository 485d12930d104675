/**
 * The NVMe over Fabrics target: NVM Express base specification 2.0, the NVM command set and the TCP
 * and RDMA transports on top of {@code io.ashlar.volume}. {@link io.ashlar.nvme.NvmeTarget} is all
 * that a node needs.
 */
@NullMarked
package io.ashlar.nvme;

import org.jspecify.annotations.NullMarked;
