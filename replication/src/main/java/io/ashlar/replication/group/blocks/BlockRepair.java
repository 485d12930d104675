package io.ashlar.replication.group.blocks;

import io.ashlar.chunkstore.Blocks;
import io.ashlar.chunkstore.ReadResult;
import io.ashlar.common.BlockRange;
import io.ashlar.common.LogMarkers;
import io.ashlar.common.NodeId;
import io.ashlar.common.ProcessId;
import io.ashlar.replication.PgRules.Rule;
import io.ashlar.replication.group.replica.GroupContext;
import io.ashlar.replication.group.replica.Replica;
import io.ashlar.replication.group.shared.GroupEnvironment;
import io.ashlar.replication.wire.GroupMessage;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Repairs blocks that are corrupt on a primary's own device. It fetches them from another member
 * once all entries for the range are committed, and appends them to the group's log like any write.
 * Owned by the group's shard.
 */
public final class BlockRepair {
    private static final Logger LOG = LoggerFactory.getLogger(BlockRepair.class);

    /**
     * Maximum concurrent repairs for secondaries. A dropped request is repeated by the secondary's
     * next read.
     */
    private static final int REQUESTED_REPAIRS_MAX = 8;

    private record CommitWait(BlockRange range, Runnable go) {}

    private static final class FetchWait {
        final BlockRange range;
        final Consumer<@Nullable Blocks> done;
        final ArrayDeque<ProcessId> left;

        /** Whether to retry members that did not reply. */
        final boolean retries;

        long requestedNanos;

        /** Whether some member did not reply, and so may still have the blocks intact. */
        boolean hasTimedOut;

        FetchWait(
                BlockRange range,
                Consumer<@Nullable Blocks> done,
                ArrayDeque<ProcessId> left,
                boolean retries) {
            this.range = range;
            this.done = done;
            this.left = left;
            this.retries = retries;
        }
    }

    private final PrimaryTerm primary;
    private final GroupContext group;
    private final GroupEnvironment environment;
    private final Replica replica;
    private final RangeLock gate;
    private final Suspects suspects;
    private final Differences differences;
    private List<CommitWait> commitWaits = new ArrayList<>();
    private final Map<Long, FetchWait> fetches = new HashMap<>();
    private final List<BlockRange> requestedRepairs = new ArrayList<>();
    private long nextFetchId = 1;

    public BlockRepair(PrimaryTerm primary, GroupContext group, RangeLock gate) {
        this.primary = primary;
        this.group = group;
        this.environment = group.environment();
        this.replica = group.replica();
        this.gate = group.environment().rules().has(Rule.REPAIR_ENTRY) ? gate : new RangeLock();
        this.suspects = new Suspects(group);
        this.differences = new Differences(group);
    }

    public Suspects suspects() {
        return suspects;
    }

    public Differences differences() {
        return differences;
    }

    /**
     * Like {@link #readLocal}, for blocks that are stored elsewhere and then trimmed. Also passes
     * null if their replicas may differ.
     */
    public void readToMove(BlockRange range, Consumer<@Nullable Blocks> done) {
        readLocal(range, blocks -> done.accept(differences.protects(range) ? null : blocks));
    }

    /**
     * Reads local blocks once no write to them is in flight, fetching corrupt ones from another
     * member. Passes null if no member has one of them intact.
     */
    public void readLocal(BlockRange range, Consumer<@Nullable Blocks> done) {
        replica.whenQuiet(
                range,
                () ->
                        replica.read(
                                range,
                                result -> {
                                    if (primary.isClosed()) {
                                        return;
                                    }
                                    switch (result) {
                                        case ReadResult.Ok(Blocks blocks) -> done.accept(blocks);
                                        case ReadResult.Corrupt damage -> {
                                            group.recordCorruption(replica.device().id(), damage);
                                            whenCommitted(range, () -> fetchIntact(range, done));
                                        }
                                        case ReadResult.Failed(String reason) ->
                                                group.leave(reason);
                                    }
                                }));
    }

    /** If no member has the whole range intact, each may still have a part. */
    private void fetchIntact(BlockRange range, Consumer<@Nullable Blocks> done) {
        fetch(
                range,
                others(),
                true,
                blocks -> {
                    if (blocks == null && range.count() > 1) {
                        readHalves(range, done);
                        return;
                    }
                    if (blocks == null) {
                        suspects.add(range.chunk());
                    }
                    done.accept(blocks);
                });
    }

    private void readHalves(BlockRange range, Consumer<@Nullable Blocks> done) {
        int half = range.count() / 2;
        var rest = new BlockRange(range.chunk(), range.first() + half, range.count() - half);
        readLocal(
                new BlockRange(range.chunk(), range.first(), half),
                head -> {
                    if (head == null) {
                        done.accept(null);
                    } else {
                        readLocal(rest, tail -> done.accept(joined(head, tail)));
                    }
                });
    }

    static @Nullable Blocks joined(Blocks head, @Nullable Blocks tail) {
        return tail == null ? null : Blocks.joined(List.of(head, tail));
    }

    /** Replaces corrupt blocks with another member's. Passes false if no member has them intact. */
    public void repair(BlockRange range, Consumer<Boolean> done) {
        gate.acquire(
                range,
                () ->
                        readLocal(
                                range,
                                blocks -> {
                                    if (blocks == null) {
                                        LOG.error(
                                                LogMarkers.READ_FAILED,
                                                "{}: no member has an intact copy of {}",
                                                group.id(),
                                                range);
                                        gate.release(range);
                                        done.accept(false);
                                        return;
                                    }
                                    environment.counters().repaired.add(range.count());
                                    primary.appendContents(range, blocks, _ -> done.accept(true));
                                    gate.release(range);
                                }));
    }

    /** Handles a secondary's report of corruption by rewriting the range on all members. */
    public void onRepairRequest(ProcessId from, GroupMessage.Fetch request) {
        BlockRange range = request.range();
        if (request.epoch() != primary.primaryEpoch()
                || !primary.config().isMember(from)
                || !primary.isServing()
                || group.handsOver()
                || !primary.acceptsBackgroundWrites()
                || requestedRepairs.size() >= REQUESTED_REPAIRS_MAX
                || requestedRepairs.stream().anyMatch(range::overlaps)) {
            return;
        }
        requestedRepairs.add(range);
        repair(
                range,
                repaired -> {
                    requestedRepairs.remove(range);
                    if (repaired) {
                        LOG.info("{}: repaired {}, corrupt on {}", group.id(), range, from.node());
                    }
                });
    }

    /**
     * Reads blocks from any of the given members, whose contents are known to be good. Passes null
     * if none returns them. The caller holds the range.
     */
    public void readFrom(
            Collection<NodeId> members, BlockRange range, Consumer<@Nullable Blocks> done) {
        if (!members.contains(environment.self().node())) {
            ArrayDeque<ProcessId> asked = others();
            asked.removeIf(process -> !members.contains(process.node()));
            fetch(range, asked, false, done);
            return;
        }
        replica.read(
                range,
                result -> {
                    if (!primary.isClosed()) {
                        done.accept(result instanceof ReadResult.Ok(Blocks blocks) ? blocks : null);
                    }
                });
    }

    /**
     * Runs the task once the range has no uncommitted entry. Only then do all members have the same
     * contents, so that another member's blocks can replace the local ones.
     */
    public void whenCommitted(BlockRange range, Runnable go) {
        if (primary.isUncommitted(range)) {
            commitWaits.add(new CommitWait(range, go));
        } else {
            go.run();
        }
    }

    private ArrayDeque<ProcessId> others() {
        ArrayDeque<ProcessId> others = new ArrayDeque<>();
        for (var member : primary.config().members().values()) {
            if (!member.node().equals(environment.self().node())) {
                others.add(member.process());
            }
        }
        return others;
    }

    /**
     * Tries the members in turn. With {@code retries}, starts over while any of them has not
     * replied.
     */
    private void fetch(
            BlockRange range,
            ArrayDeque<ProcessId> members,
            boolean retries,
            Consumer<@Nullable Blocks> done) {
        group.markActive();
        long fetchId = nextFetchId++;
        fetches.put(fetchId, new FetchWait(range, done, members, retries));
        tryNext(fetchId);
    }

    private void tryNext(long fetchId) {
        FetchWait wait = java.util.Objects.requireNonNull(fetches.get(fetchId));
        ProcessId next = wait.left.pollFirst();
        if (next == null) {
            fetches.remove(fetchId);
            if (wait.hasTimedOut && wait.retries) {
                fetch(wait.range, others(), true, wait.done);
            } else {
                wait.done.accept(null);
            }
            return;
        }
        wait.requestedNanos = environment.clock().nanos();
        primary.send(
                next.node(),
                new GroupMessage.Fetch(group.id(), primary.config().epoch(), fetchId, wait.range));
    }

    public void onFetchReply(GroupMessage.FetchReply reply) {
        FetchWait wait = fetches.get(reply.fetchId());
        // Fetch ids restart with every term: a reply from an earlier term is for other blocks.
        if (wait == null || reply.epoch() < primary.primaryEpoch()) {
            return;
        }
        if (reply.blocks().count() == wait.range.count() && reply.blocks().firstMismatch() < 0) {
            fetches.remove(reply.fetchId());
            wait.done.accept(reply.blocks());
        } else {
            tryNext(reply.fetchId());
        }
    }

    public void onCommit() {
        List<CommitWait> waits = commitWaits;
        commitWaits = new ArrayList<>();
        for (CommitWait wait : waits) {
            whenCommitted(wait.range, wait.go);
        }
    }

    public boolean isIdle() {
        return fetches.isEmpty() && commitWaits.isEmpty();
    }

    public void onTick() {
        if (fetches.isEmpty()) {
            return;
        }
        long now = environment.clock().nanos();
        for (long fetchId : List.copyOf(fetches.keySet())) {
            FetchWait wait = fetches.get(fetchId);
            if (wait != null
                    && now - wait.requestedNanos > 2 * environment.settings().resendNanos()) {
                wait.hasTimedOut = true;
                tryNext(fetchId);
            }
        }
    }

    public void close() {
        fetches.clear();
        commitWaits.clear();
    }
}
