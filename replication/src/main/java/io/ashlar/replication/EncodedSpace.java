package io.ashlar.replication;

/**
 * What stripes hold.
 *
 * @param liveBytes the data that some volume, snapshot or clone reads
 * @param deadBytes the data that none reads any more, until its stripe is rewritten
 * @param fragmentBytes all fragments, with parity and dead data, before compression
 */
public record EncodedSpace(long liveBytes, long deadBytes, long fragmentBytes) {
    public static final EncodedSpace NONE = new EncodedSpace(0, 0, 0);

    public EncodedSpace plus(EncodedSpace other) {
        return new EncodedSpace(
                liveBytes + other.liveBytes,
                deadBytes + other.deadBytes,
                fragmentBytes + other.fragmentBytes);
    }

    public EncodedSpace minus(EncodedSpace other) {
        return new EncodedSpace(
                liveBytes - other.liveBytes,
                deadBytes - other.deadBytes,
                fragmentBytes - other.fragmentBytes);
    }
}
