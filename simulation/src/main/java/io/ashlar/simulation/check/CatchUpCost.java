package io.ashlar.simulation.check;

import io.ashlar.chunkstore.LogEntry;
import io.ashlar.chunkstore.StoreOp;
import io.ashlar.common.BlockRange;
import io.ashlar.common.ChunkId;
import io.ashlar.common.DeviceId;
import io.ashlar.common.NodeId;
import io.ashlar.common.PgId;
import io.ashlar.common.ProcessId;
import io.ashlar.common.Sizes;
import io.ashlar.metadata.cluster.Member;
import io.ashlar.metadata.cluster.PgConfig;
import io.ashlar.metadata.state.CachedWrites;
import io.ashlar.metadata.state.ControlState;
import io.ashlar.replication.PeerMessage;
import io.ashlar.replication.wire.CatchUpMessage;
import io.ashlar.replication.wire.CatchUpMessage.HashRequest;
import io.ashlar.replication.wire.CatchUpMessage.Join;
import io.ashlar.replication.wire.CatchUpMessage.ResumableJoin;
import io.ashlar.replication.wire.CatchUpMessage.ResumableStart;
import io.ashlar.replication.wire.GroupMessage;
import io.ashlar.replication.wire.GroupMessage.Copy;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;

/**
 * The invariant <em>cost</em> of docs/dev/protocol.md. A catch-up reads and copies a block at most
 * once, and only if an entry above the replica's commit point has changed it. It may compare
 * instead only if the replica's node has ceased to be a target, logs have lost committed entries,
 * or an upgrade has deleted the change records. With a small budget for those, it may also compare,
 * and copy a changed block's whole MiB.
 */
public final class CatchUpCost {
    private record Seat(PgId pg, NodeId node) {}

    private record Replica(PgId pg, DeviceId device) {}

    private record Block(int pool, ChunkId chunk, int number) {}

    private record AttemptId(ProcessId primary, PgId pg, long primaryEpoch, long learnId) {}

    /**
     * @param committed the replica's commit point when it left
     */
    private record Attempt(long committed, Optional<ChunkId> comparedFrom, Set<Block> copied) {
        boolean isCompared(ChunkId chunk) {
            return comparedFrom.isPresent() && chunk.compareTo(comparedFrom.get()) >= 0;
        }
    }

    /** For each pool and chunk, the highest entry, stored or sent, that has changed each range. */
    private final Map<Integer, Map<ChunkId, Map<BlockRange, Long>>> changes = new HashMap<>();

    /** The device with which each node was last a member, while it has remained a target. */
    private final Map<Seat, DeviceId> formerMembers = new HashMap<>();

    private final Map<PgId, PgConfig> configs = new HashMap<>();
    private final Map<Replica, Long> leftAt = new HashMap<>();
    private final Map<AttemptId, Attempt> attempts = new HashMap<>();

    /** Comparisons without a cause. One that the learner refuses costs nothing. */
    private final Map<AttemptId, String> unneeded = new HashMap<>();

    private final Set<UUID> boots = new HashSet<>();
    private boolean hasCached;
    private boolean hasRebooted;
    private boolean hasLostHistory;
    private boolean hadNoRecords;
    private int grainBlocks = 1;

    public void onState(ControlState state) {
        hadNoRecords |= !state.versions().isFormat6();
        hasCached |=
                state.pools().keySet().stream().anyMatch(pool -> CachedWrites.mayBeIn(state, pool));
        state.nodes().values().forEach(node -> boots.add(node.bootId()));
        hasRebooted |= boots.size() > state.nodes().size();
        for (PgConfig config : state.placementGroups().values()) {
            PgConfig former = configs.put(config.id(), config);
            if (!config.equals(former)) {
                onConfig(state, config, former == null);
            }
        }
    }

    private void onConfig(ControlState state, PgConfig config, boolean isNew) {
        PgId pg = config.id();
        for (NodeId node : state.nodes().keySet()) {
            Seat seat = new Seat(pg, node);
            Member member = config.members().get(node);
            if (member != null) {
                formerMembers.put(seat, member.device());
            } else if (!config.targets().contains(node)) {
                formerMembers.remove(seat);
            } else if (isNew && pg.index() > 0) {
                Optional.ofNullable(formerMembers.get(new Seat(pg.parent(), node)))
                        .ifPresent(device -> formerMembers.put(seat, device));
            }
        }
    }

    /** A disk was put back to an earlier image, or the cluster was recovered. */
    public void onHistoryLost() {
        hasLostHistory = true;
    }

    /** Change records may become coarser, and be deleted. */
    public void onRecordsLimited() {
        hadNoRecords = true;
        grainBlocks = (1 << 20) / Sizes.BLOCK_BYTES;
    }

    private boolean mayHaveLostEntries() {
        return hasLostHistory || (hasCached && hasRebooted);
    }

    public void onApplied(StoreOp.Append append) {
        onEntry(append.pg(), append.entry());
    }

    private void onEntry(PgId pg, LogEntry entry) {
        if (entry.kind() != LogEntry.Kind.FORCE) {
            changesOf(pg.pool(), entry.range().chunk())
                    .merge(entry.range(), entry.sequence(), Math::max);
        }
    }

    private Map<BlockRange, Long> changesOf(int pool, ChunkId chunk) {
        return changes.computeIfAbsent(pool, _ -> new HashMap<>())
                .computeIfAbsent(chunk, _ -> new HashMap<>());
    }

    public void onSent(ProcessId from, NodeId to, PeerMessage message) {
        switch (message) {
            case ResumableJoin request when !request.resumes() -> {
                Join join = request.join();
                // A device may have refused entries, and accepted the commit point behind them.
                long last = join.entries().isEmpty() ? 0 : join.entries().getLast().sequence();
                leftAt.put(new Replica(join.pg(), join.device()), Math.min(join.committed(), last));
            }
            case ResumableStart start -> onStart(from, to, start);
            case GroupMessage.Prepare prepare -> onEntry(prepare.pg(), prepare.entry());
            case Copy copy ->
                    check(
                            new AttemptId(from, copy.pg(), copy.primaryEpoch(), copy.learnId()),
                            copy.range(),
                            true);
            case HashRequest request ->
                    check(
                            new AttemptId(
                                    from, request.pg(), request.primaryEpoch(), request.learnId()),
                            request.range(),
                            false);
            default -> {
                // costs the same whatever is stored
            }
        }
    }

    private void onStart(ProcessId from, NodeId to, ResumableStart message) {
        CatchUpMessage.LearnStart start = message.start();
        message.log().forEach(entry -> onEntry(start.pg(), entry));
        long committed = leftAt.getOrDefault(new Replica(start.pg(), start.device()), 0L);
        Optional<ChunkId> comparedFrom = message.progress().unknownFrom();
        attempts.put(
                new AttemptId(from, start.pg(), start.primaryEpoch(), start.learnId()),
                new Attempt(committed, comparedFrom, new HashSet<>()));
        if (comparedFrom.isPresent()
                && committed > 0
                && start.device().equals(formerMembers.get(new Seat(start.pg(), to)))
                && !hadNoRecords
                && !mayHaveLostEntries()) {
            unneeded.put(
                    new AttemptId(from, start.pg(), start.primaryEpoch(), start.learnId()),
                    "%s compares %s with %s, which left at entry %s: %s"
                            .formatted(from, start.pg(), to, committed, message.progress()));
        }
    }

    private void check(AttemptId id, BlockRange range, boolean isCopy) {
        Attempt attempt = attempts.get(id);
        if (unneeded.containsKey(id)) {
            throw new Violation("cost", unneeded.get(id));
        }
        if (attempt == null || (!isCopy && attempt.isCompared(range.chunk()))) {
            return;
        }
        for (int number = range.first(); number < range.end(); number++) {
            Block block = new Block(id.pg.pool(), range.chunk(), number);
            if (!attempt.copied.add(block)) {
                throw new Violation("cost", "%s copies %s twice".formatted(id, block));
            }
            if (!isCopy
                    || !(attempt.isCompared(range.chunk())
                            || mayHaveLostEntries()
                            || hasChanged(block, attempt.committed))) {
                throw new Violation(
                        "cost",
                        "%s reads %s, unchanged since entry %s"
                                .formatted(id, block, attempt.committed));
            }
        }
    }

    private boolean hasChanged(Block block, long since) {
        int grain = block.number / grainBlocks;
        return since == 0
                || changesOf(block.pool, block.chunk).entrySet().stream()
                        .anyMatch(change ->
                                change.getValue() > since
                                        && change.getKey().first() / grainBlocks <= grain
                                        && grain <= (change.getKey().end() - 1) / grainBlocks);
    }
}
