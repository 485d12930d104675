package io.ashlar.simulation.space;

import io.ashlar.chunkstore.LogEntry;
import io.ashlar.chunkstore.Space;
import io.ashlar.chunkstore.StoreOp;
import io.ashlar.common.BlockRange;
import io.ashlar.common.ChunkId;
import io.ashlar.common.DeviceId;
import io.ashlar.common.NodeId;
import io.ashlar.common.PgId;
import io.ashlar.common.Sizes;
import io.ashlar.metadata.cluster.Member;
import io.ashlar.metadata.cluster.PgConfig;
import io.ashlar.metadata.cluster.Pool;
import io.ashlar.metadata.state.ControlState;
import io.ashlar.metadata.state.PoolMoves;
import io.ashlar.metadata.volumes.VolumeRecord;
import io.ashlar.replication.PeerMessage;
import io.ashlar.replication.coding.Fragment;
import io.ashlar.replication.group.replica.LearnState;
import io.ashlar.replication.wire.CatchUpMessage.ResumableStart;
import io.ashlar.replication.wire.FragmentMessage;
import io.ashlar.simulation.check.Violation;
import io.ashlar.simulation.world.SimDisk;
import io.ashlar.simulation.world.SimWorld;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Background work never fills a disk so far that hosts' writes are refused (docs/dev/protocol.md,
 * "Headroom"). Each write is checked when it is submitted, so that hosts' later writes are not
 * attributed to it.
 */
public final class SpaceInvariant {
    /** A primary with a lease has heard of a member's space within this time. */
    private static final long REPORT_NANOS_MAX = 3 * SimWorld.SECOND;

    /** What the invariant sees of the cluster. */
    public interface Cluster {
        /** The view of the node's process. */
        ControlState viewOf(NodeId node);

        /** Whether the node is the group's primary, and has its lease. */
        boolean serves(NodeId node, PgId pg);

        /** Whether a stripe has blocks of the range. */
        boolean isEncoded(SimDisk disk, PgId pg, BlockRange range);

        @Nullable SimDisk disk(DeviceId id);
    }

    private record Replica(DeviceId device, PgId pg) {}

    private record Stored(DeviceId device, ChunkId chunk) {}

    private final Cluster cluster;

    /** The replicas that are being built from nothing, by a catch-up or a move. */
    private final Set<Replica> building = new HashSet<>();

    /** The chunks that a disk has had, and the fragments that take the space of other blocks. */
    private final Set<Stored> replaced = new HashSet<>();

    /** The log of each replica's last catch-up, unless that compares or rebuilds it. */
    private final Map<Replica, List<LogEntry>> logged = new HashMap<>();

    public SpaceInvariant(Cluster cluster) {
        this.cluster = cluster;
    }

    public void onSent(PeerMessage message) {
        if (message instanceof FragmentMessage.Store(_, boolean isReplacement, var put)
                && isReplacement) {
            replaced.add(new Stored(put.device(), put.fragment()));
        } else if (message instanceof ResumableStart start) {
            var replica = new Replica(start.start().device(), start.pg());
            logged.put(
                    replica, start.progress().unknownFrom().isPresent() ? List.of() : start.log());
        }
    }

    /**
     * @param space the disk's, before the batch
     */
    public void onSubmitted(SimDisk disk, Space space, List<StoreOp> batch) {
        for (StoreOp op : batch) {
            var replica = new Replica(disk.id(), op.pg());
            if (op instanceof StoreOp.PutState put) {
                if (LearnState.decode(put.state()) == null) {
                    building.remove(replica);
                } else {
                    building.add(replica);
                }
            } else if (op instanceof StoreOp.DropGroup) {
                logged.remove(replica);
                disk.chunks(op.pg())
                        .forEach(chunk -> replaced.remove(new Stored(disk.id(), chunk)));
            } else if (op instanceof StoreOp.Copy copy) {
                checkCopy(disk, space, copy);
            } else if (op instanceof StoreOp.Append append) {
                replaced.add(new Stored(disk.id(), append.entry().range().chunk()));
                checkEntry(disk, append);
            }
        }
    }

    private void checkCopy(SimDisk disk, Space space, StoreOp.Copy copy) {
        boolean isNew = replaced.add(new Stored(disk.id(), copy.range().chunk()));
        int bytes = copy.blocks().bytesSet();
        if (!isNew || bytes == 0 || bytes < space.availableBytes()) {
            return;
        }
        if (Fragment.isHome(copy.pg())) {
            throw violation("a fragment", copy.range(), disk);
        }
        var replica = new Replica(disk.id(), copy.pg());
        boolean isFromLog =
                logged.getOrDefault(replica, List.of()).stream()
                        .anyMatch(entry -> entry.range().overlaps(copy.range()));
        if (building.contains(replica) && !isFromLog && takesWrites(disk, copy.pg())) {
            throw violation("a rebuild or move", copy.range(), disk);
        }
    }

    /** A group below its minimum refuses hosts' writes until it has another replica. */
    private boolean takesWrites(SimDisk disk, PgId pg) {
        ControlState view = cluster.viewOf(disk.node());
        PgConfig config = view.placementGroups().get(pg);
        Pool pool = view.pools().get(pg.pool());
        return config != null && pool != null && config.members().size() >= pool.inSyncMin();
    }

    private void checkEntry(SimDisk disk, StoreOp.Append append) {
        BlockRange range = append.entry().range();
        ControlState view = cluster.viewOf(disk.node());
        PgConfig config = view.placementGroups().get(append.pg());
        VolumeRecord volume = view.volumes().get(range.chunk().volume());
        if (append.entry().kind() != LogEntry.Kind.WRITE
                || range.chunk().isStripeMap()
                || config == null
                || volume == null) {
            return;
        }
        for (Member member : config.members().values()) {
            SimDisk target = cluster.disk(member.device());
            if (target == null
                    || target.hasFailed()
                    || target.nanosWithoutHeadroom() <= REPORT_NANOS_MAX
                    || append.blocks().bytesSet() < target.availableBlocks() * Sizes.BLOCK_BYTES
                    || !cluster.serves(disk.node(), append.pg())) {
                continue;
            }
            if (volume.pool() != append.pg().pool() && !PoolMoves.isHeld(view, volume)) {
                throw violation("a move between pools", range, target);
            }
            if (cluster.isEncoded(disk, append.pg(), range)) {
                throw violation("decoding", range, target);
            }
        }
    }

    private static Violation violation(String work, BlockRange range, SimDisk disk) {
        return new Violation(
                "headroom",
                "%s fills disk %s of %s, with %s".formatted(work, disk.id(), disk.node(), range));
    }
}
