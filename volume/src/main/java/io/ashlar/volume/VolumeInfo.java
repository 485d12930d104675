package io.ashlar.volume;

import io.ashlar.common.VolumeId;
import java.util.UUID;

/**
 * The properties of a volume that front ends report to hosts.
 *
 * @param id the volume
 * @param name its name
 * @param bytes its size, a multiple of {@code logicalBlockBytes}
 * @param logicalBlockBytes 512 or 4096; the physical block size is always 4096
 * @param identity derived from the cluster and volume ids, so it is permanent and equal on every
 *     node. The NAA, EUI-64 and serial number are derived from it
 * @param isProtected whether a host has write-protected it for all hosts
 * @param isReadOnly whether it is mapped read-only to this host
 * @param explicitAlua whether hosts may choose its owner (SET TARGET PORT GROUPS)
 * @param atomicBytes a power of two. A write within one aligned unit of this size is atomic, for
 *     reads on any path and across any failure, including that of all nodes
 * @param hasCache whether an acknowledged write may be lost before a flush, if several nodes lose
 *     power
 */
public record VolumeInfo(
        VolumeId id,
        String name,
        long bytes,
        int logicalBlockBytes,
        UUID identity,
        boolean isProtected,
        boolean isReadOnly,
        boolean explicitAlua,
        int atomicBytes,
        boolean hasCache) {
    /** Whether this host's writes are refused, for either reason. */
    public boolean isWriteProtected() {
        return isProtected || isReadOnly;
    }
}
