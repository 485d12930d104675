package io.ashlar.control.mirrors;

import io.ashlar.api.Schemas;
import io.ashlar.api.Schemas.Extent;
import io.ashlar.common.Sizes;
import io.ashlar.common.VolumeId;
import io.ashlar.control.contents.SnapshotContents;
import io.ashlar.control.contents.TransferThrottle;
import io.ashlar.control.core.ControlAccess;
import io.ashlar.metadata.mirrors.Mirror;
import io.ashlar.metadata.state.ControlState;
import io.ashlar.metadata.volumes.SnapshotRecord;
import io.ashlar.replication.BlockGroups;
import io.ashlar.security.Secrets;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HexFormat;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import java.util.function.BooleanSupplier;
import java.util.function.Function;

/** Reads this cluster's snapshots in windows, yielding to host I/O. Thread-safe. */
public record PointReader(SnapshotContents contents, TransferThrottle throttle) {

    /** One volume of one of this cluster's points, or a user's snapshot that is mirrored. */
    public record Local(VolumeId volume, SnapshotRecord snapshot) {
        public static Optional<Local> of(ControlState state, Mirror mirror, UUID point, UUID key) {
            VolumeId id = mirror.volume(key).orElse(null);
            if (id == null) {
                return Optional.empty();
            }
            Optional<SnapshotRecord> snapshot =
                    mirror.point(point).map(found -> found.snapshotOf(state.volume(id)));
            if (snapshot.isEmpty() && mirror.extras().hasSnapshots()) {
                snapshot = UserSnapshots.find(state, id, point);
            }
            return snapshot.map(found -> new Local(id, found));
        }
    }

    public static PointReader of(
            ControlAccess control, BlockGroups groups, TransferThrottle throttle) {
        // A pause after every 4 KiB read would starve the mirror, so whole windows are throttled.
        var unthrottled = new TransferThrottle(() -> false, control.env().clock());
        return new PointReader(new SnapshotContents(control, groups, unthrottled), throttle);
    }

    public Schemas.Extents extents(Local of, Optional<Local> base, long offset) {
        return contents.extents(
                of.volume(), of.snapshot(), base.map(Local::snapshot).orElse(null), offset);
    }

    public byte[] read(Local of, Window window) {
        Function<Extent, byte[]> read =
                each ->
                        contents.read(
                                of.volume(), of.snapshot(), each.offset(), (int) each.length());
        List<byte[]> parts = throttle.run(() -> Window.concurrently(window.data(), read));
        if (parts.size() == 1) {
            return parts.getFirst();
        }
        ByteBuffer all = ByteBuffer.allocate(window.dataBytes());
        parts.forEach(all::put);
        return all.array();
    }

    /**
     * Hashes the blocks that are not zero, so that the result does not depend on what is allocated.
     *
     * @param isEnough whether to stop before {@code end}
     */
    public Schemas.PeerDigest digest(Local of, long offset, long end, BooleanSupplier isEnough) {
        MessageDigest hash = Secrets.newSha256();
        Deque<Extent> queue = new ArrayDeque<>();
        long listed = offset;
        long done;
        do {
            if (queue.isEmpty()) {
                Schemas.Extents page = extents(of, Optional.empty(), listed);
                listed = Math.min(end, Objects.requireNonNullElse(page.next(), end));
                for (Extent each : page.extents()) {
                    if (Window.isData(each) && each.offset() < end) {
                        long length = Math.min(each.length(), end - each.offset());
                        queue.add(new Extent(each.offset(), length, each.kind()));
                    }
                }
            }
            Window window = Window.take(queue);
            update(hash, window, read(of, window));
            done = queue.isEmpty() ? listed : window.end();
        } while (done < end && !isEnough.getAsBoolean());
        return new Schemas.PeerDigest(done, HexFormat.of().formatHex(hash.digest()));
    }

    private static void update(MessageDigest hash, Window window, byte[] data) {
        int at = 0;
        for (Extent extent : window.data()) {
            for (long offset = 0; offset < extent.length(); offset += Sizes.BLOCK_BYTES) {
                if (!Window.isZeroBlock(data, at)) {
                    hash.update(
                            ByteBuffer.allocate(Long.BYTES).putLong(0, extent.offset() + offset));
                    hash.update(data, at, Sizes.BLOCK_BYTES);
                }
                at += Sizes.BLOCK_BYTES;
            }
        }
    }
}
