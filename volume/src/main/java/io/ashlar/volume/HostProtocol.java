package io.ashlar.volume;

/** A host access protocol. */
public enum HostProtocol {
    ISCSI,
    NVME
}
