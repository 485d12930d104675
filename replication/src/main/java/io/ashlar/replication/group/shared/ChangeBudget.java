package io.ashlar.replication.group.shared;

import io.ashlar.chunkstore.IndexSpace;
import io.ashlar.chunkstore.Space;
import io.ashlar.common.DeviceId;
import io.ashlar.common.PgId;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/**
 * How many ranges the change records of each device of a process have, and may have
 * (docs/dev/protocol.md, "Budget of change records"). Thread-safe.
 */
public final class ChangeBudget {
    /** A range takes 34 bytes, and up to twice that until RocksDB has merged its repetitions. */
    private static final long DEVICE_BYTES_PER_RANGE = 128 << 10;

    /** So many take less space than one chunk, so every device has room for them. */
    private static final long RANGES_MIN = 64 << 10;

    /** A device that is short of space has this part of the configured limit at most. */
    private static final int SHORT_DEVICE_PART = 64;

    /**
     * The ranges of one record, or of all on a device.
     *
     * @param records those with counted ranges
     * @param counted a lower bound
     * @param noted an upper bound, which includes repetitions
     */
    public record Usage(int records, long counted, long noted) {
        private static final Usage NONE = new Usage(0, 0, 0);

        private Usage plus(int sign, Usage other) {
            return new Usage(
                    records + sign * other.records,
                    counted + sign * other.counted,
                    noted + sign * other.noted);
        }
    }

    private record Share(DeviceId device, Usage usage) {}

    private final long rangesMax;
    private final Map<PgId, Share> shares = new HashMap<>();
    private final Map<DeviceId, Usage> totals = new HashMap<>();

    /**
     * @param rangesMax the limit for a device of any size
     */
    public ChangeBudget(long rangesMax) {
        this.rangesMax = rangesMax;
    }

    /** The ranges that a device may have now. They give way before it refuses hosts' writes. */
    public long limit(Space space, Optional<IndexSpace> index) {
        boolean isShort = !space.hasHeadroom() || index.filter(IndexSpace::isLow).isPresent();
        return isShort
                ? Math.min(rangesMax / SHORT_DEVICE_PART, RANGES_MIN)
                : Math.min(
                        rangesMax,
                        Math.max(space.sizeBytes() / DEVICE_BYTES_PER_RANGE, RANGES_MIN));
    }

    /** Sets the size of a group's record, and returns the total of its device. */
    public synchronized Usage update(PgId pg, DeviceId device, long counted, long noted) {
        var share = new Share(device, new Usage(counted > 0 ? 1 : 0, counted, noted));
        Share former = share.usage.equals(Usage.NONE) ? shares.remove(pg) : shares.put(pg, share);
        if (former != null) {
            add(-1, former);
        }
        return add(1, share);
    }

    private Usage add(int sign, Share share) {
        Usage total = totals.getOrDefault(share.device, Usage.NONE).plus(sign, share.usage);
        totals.put(share.device, total);
        return total;
    }
}
