/**
 * RDMA through librdmacm and libibverbs. Start at {@code RdmaServer}. The offsets of C structures
 * are those of the stable ABI of rdma-core on 64-bit Linux.
 */
@NullMarked
package io.ashlar.nvme.transport.verbs;

import org.jspecify.annotations.NullMarked;
