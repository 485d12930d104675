package io.ashlar.volume;

/** A host access protocol. */
public enum HostProtocol {
    ISCSI,
    /** NVMe over TCP. */
    NVME,
    NVME_RDMA
}
