package io.ashlar.node.devices;

import io.ashlar.common.DeviceId;
import io.ashlar.common.PgId;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * Chooses moves of replicas between one node's devices, from one measurement of them. Draining
 * devices are emptied first. Then replicas move from devices above the mean fill to those below it.
 * Each such move lowers the variance of the fill, so the plan ends. Not thread-safe.
 */
final class BalancePlan {
    /** Devices may differ by this part of the fullest one's fill. */
    private static final double TOLERANCE = 0.05;

    /** Smaller differences of fill are never worth a move. */
    private static final double GAP_MIN = 0.005;

    /** A move may reverse a difference, up to this part of it. */
    private static final double OVERSHOOT_MAX = 0.8;

    /** A drain leaves this part free, because a single full device stops all writes to its node. */
    private static final double HEADROOM = 0.05;

    /** Overwrites take space for a while, so the usage of even a small device varies. */
    private static final long HEADROOM_BYTES_MIN = 64L << 20;

    /** A device as the planned moves leave it. */
    static final class Disk {
        final DeviceId id;
        final long usableBytes;
        final boolean isDraining;

        /** The estimated size of each replica that may move. */
        final Map<PgId, Long> replicas = new TreeMap<>();

        long usedBytes;

        /**
         * As last reported by the device. It includes what hosts have written since the plan began.
         */
        private long availableBytes = Long.MAX_VALUE;

        private boolean isStalled;
        private boolean isDeleting;

        /** The replicas whose moves have failed, with their sizes. */
        private final Map<PgId, Long> failed = new TreeMap<>();

        /**
         * @param usableBytes the usage at which it refuses writes
         */
        Disk(DeviceId id, long usableBytes, long usedBytes, boolean isDraining) {
            this.id = id;
            this.usableBytes = Math.max(1, usableBytes);
            this.usedBytes = usedBytes;
            this.isDraining = isDraining;
        }

        double fill() {
            return share(usedBytes);
        }

        private long headroomBytes() {
            return Math.max(HEADROOM_BYTES_MIN, (long) (HEADROOM * usableBytes));
        }

        double share(long bytes) {
            return (double) bytes / usableBytes;
        }
    }

    /**
     * @param bytes the estimated size of the replica
     */
    record Move(PgId pg, DeviceId from, DeviceId to, long bytes) {}

    private final List<Disk> disks;
    private final List<Disk> active;
    private final boolean evensOut;
    private final Set<DeviceId> busy = new HashSet<>();

    /**
     * @param evensOut false to plan drains only
     */
    BalancePlan(List<Disk> disks, boolean evensOut) {
        this.disks = List.copyOf(disks);
        this.active = disks.stream().filter(disk -> !disk.isDraining).toList();
        this.evensOut = evensOut;
    }

    /** The devices that may have to give up replicas. Only their replicas need to be measured. */
    List<Disk> sources() {
        double emptiest = active.stream().mapToDouble(Disk::fill).min().orElse(1);
        double threshold = Math.max(meanFill(), emptiest + tolerance());
        return disks.stream()
                .filter(disk -> disk.isDraining || (evensOut && disk.fill() > threshold))
                .sorted(
                        Comparator.comparing((Disk disk) -> disk.isDraining)
                                .thenComparingDouble(Disk::fill)
                                .reversed())
                .toList();
    }

    /** Returns a move between two idle devices, which stay busy until {@link #onEnded}. */
    Optional<Move> next() {
        List<Disk> idle =
                active.stream()
                        .filter(disk -> !busy.contains(disk.id) && !disk.isStalled)
                        .sorted(
                                Comparator.comparing((Disk disk) -> disk.isDeleting)
                                        .thenComparingDouble(Disk::fill))
                        .toList();
        for (Disk from : sources()) {
            if (idle.isEmpty() || busy.contains(from.id)) {
                continue;
            }
            // The device with the lowest fill may be too small for a draining device's replicas.
            for (Disk to : from.isDraining ? idle : idle.subList(0, 1)) {
                Optional<PgId> pg = from.isDraining ? toDrain(from, to) : toEvenOut(from, to);
                if (pg.isPresent()) {
                    return Optional.of(begin(pg.get(), from, to));
                }
            }
        }
        return Optional.empty();
    }

    List<DeviceId> devices() {
        return disks.stream().map(disk -> disk.id).toList();
    }

    /**
     * @param availableBytes how much more hosts can write to the device now
     * @param isStalled if so, it gets no replicas: each attempt would leave writes in flight that
     *     keep the replica from moving elsewhere
     */
    void onMeasured(DeviceId id, long availableBytes, boolean isStalled) {
        disk(id).availableBytes = availableBytes;
        disk(id).isStalled = isStalled;
    }

    /** A device refuses replicas while it deletes one chunk by chunk, so it is chosen last. */
    void setDeleting(DeviceId id, boolean isDeleting) {
        disk(id).isDeleting = isDeleting;
    }

    /** Whether a running move of a drain must stop, before it fills its destination. */
    boolean isOutOfRoom(Move move) {
        Disk to = disk(move.to);
        return disk(move.from).isDraining && to.availableBytes < to.headroomBytes() / 2;
    }

    private Disk disk(DeviceId id) {
        return disks.stream().filter(disk -> disk.id.equals(id)).findFirst().orElseThrow();
    }

    /** The largest replica that fits, so that the small ones remain to even out the fill. */
    private static Optional<PgId> toDrain(Disk from, Disk to) {
        long room = Math.min(to.usableBytes - to.usedBytes, to.availableBytes) - to.headroomBytes();
        return from.replicas.entrySet().stream()
                .filter(replica -> replica.getValue() <= room)
                .max(Map.Entry.comparingByValue())
                .map(Map.Entry::getKey);
    }

    /** The replica that comes closest to bringing one of the two devices to the mean. */
    private Optional<PgId> toEvenOut(Disk from, Disk to) {
        double mean = meanFill();
        double gap = from.fill() - to.fill();
        if (to.fill() >= mean || gap <= tolerance()) {
            return Optional.empty();
        }
        double wanted =
                Math.min(
                        (from.fill() - mean) * from.usableBytes,
                        (mean - to.fill()) * to.usableBytes);
        return from.replicas.entrySet().stream()
                .filter(replica -> {
                    long bytes = replica.getValue();
                    return bytes > 0
                            && from.share(bytes) + to.share(bytes) < (1 + OVERSHOOT_MAX) * gap
                            && to.fill() + to.share(bytes) < Math.min(1, from.fill());
                })
                .min(Comparator.comparingDouble(replica -> Math.abs(replica.getValue() - wanted)))
                .map(Map.Entry::getKey);
    }

    private Move begin(PgId pg, Disk from, Disk to) {
        long bytes = from.replicas.getOrDefault(pg, 0L);
        from.replicas.remove(pg);
        busy.add(from.id);
        busy.add(to.id);
        Move move = new Move(pg, from.id, to.id, bytes);
        transfer(move, bytes);
        return move;
    }

    /**
     * @param movedBytes what it has really moved
     */
    void onEnded(Move move, long movedBytes) {
        busy.remove(move.from);
        busy.remove(move.to);
        transfer(move, movedBytes - move.bytes);
    }

    /** The replica stays out of the plan until {@link #retry}. */
    void onFailed(Move move) {
        onEnded(move, 0);
        disk(move.from).failed.put(move.pg, move.bytes);
    }

    /** Plans a device's failed moves again. */
    void retry(DeviceId id) {
        Disk from = disk(id);
        from.replicas.putAll(from.failed);
        from.failed.clear();
    }

    private void transfer(Move move, long bytes) {
        disk(move.to).usedBytes += bytes;
        disk(move.from).usedBytes -= bytes;
    }

    /** The idle draining devices with replicas left, which all fit nowhere. */
    List<DeviceId> undrained() {
        return stoppedDrains()
                .filter(disk -> !disk.replicas.isEmpty() && destinations(disk).findAny().isEmpty())
                .map(disk -> disk.id)
                .toList();
    }

    /** The idle draining devices whose remaining replicas fit only on stalled devices. */
    List<DeviceId> awaitingStalled() {
        return stoppedDrains()
                .filter(disk -> destinations(disk).findAny().isPresent())
                .map(disk -> disk.id)
                .toList();
    }

    /** Whether a draining device has no running move, and none that could start. */
    boolean hasStopped(DeviceId id) {
        return stoppedDrains().anyMatch(disk -> disk.id.equals(id));
    }

    private Stream<Disk> stoppedDrains() {
        return disks.stream()
                .filter(disk -> disk.isDraining && !busy.contains(disk.id))
                .filter(disk -> destinations(disk).allMatch(to -> to.isStalled));
    }

    private Stream<Disk> destinations(Disk from) {
        return active.stream().filter(to -> toDrain(from, to).isPresent());
    }

    private double meanFill() {
        long used = active.stream().mapToLong(disk -> disk.usedBytes).sum();
        long usable = active.stream().mapToLong(disk -> disk.usableBytes).sum();
        return (double) used / Math.max(1, usable);
    }

    /** Narrows as the devices fill up, so that little is left when the first is full. */
    private double tolerance() {
        double fullest = active.stream().mapToDouble(Disk::fill).max().orElse(0);
        return Math.max(GAP_MIN, Math.min(TOLERANCE * fullest, (1 - fullest) / 2));
    }
}
