package io.ashlar.replication.group.primary;

import io.ashlar.chunkstore.Blocks;
import io.ashlar.chunkstore.LogEntry;
import io.ashlar.common.BlockRange;
import io.ashlar.common.NodeId;
import io.ashlar.common.PgId;
import io.ashlar.common.ProcessId;
import io.ashlar.common.Shard;
import io.ashlar.common.Sizes;
import io.ashlar.common.VolumeId;
import io.ashlar.common.data.CompareMark;
import io.ashlar.common.data.Payload;
import io.ashlar.metadata.cluster.PgConfig;
import io.ashlar.metadata.state.ControlState;
import io.ashlar.replication.GroupStatus;
import io.ashlar.replication.PeerTransport.Lane;
import io.ashlar.replication.PgReply;
import io.ashlar.replication.PgRules.Rule;
import io.ashlar.replication.group.blocks.BlockRepair;
import io.ashlar.replication.group.blocks.PrimaryTerm;
import io.ashlar.replication.group.blocks.RangeLock;
import io.ashlar.replication.group.blocks.StripeMaps;
import io.ashlar.replication.group.catchup.CatchUp;
import io.ashlar.replication.group.coding.Coding;
import io.ashlar.replication.group.maintenance.Filling;
import io.ashlar.replication.group.maintenance.Flattening;
import io.ashlar.replication.group.maintenance.IncomingVolume;
import io.ashlar.replication.group.maintenance.MaintenanceTask;
import io.ashlar.replication.group.maintenance.Reclaim;
import io.ashlar.replication.group.maintenance.Scrub;
import io.ashlar.replication.group.maintenance.ScrubRecord;
import io.ashlar.replication.group.maintenance.SpanJoining;
import io.ashlar.replication.group.maintenance.Sweep;
import io.ashlar.replication.group.replica.GroupContext;
import io.ashlar.replication.group.replica.Replica;
import io.ashlar.replication.group.shared.GroupEnvironment;
import io.ashlar.replication.wire.ForwardMessage.DataMissing;
import io.ashlar.replication.wire.ForwardMessage.PrepareByReference;
import io.ashlar.replication.wire.GroupMessage;
import io.ashlar.replication.wire.GroupMessage.CommitNote;
import io.ashlar.replication.wire.GroupMessage.Prepare;
import io.ashlar.replication.wire.GroupMessage.PrepareAck;
import io.ashlar.replication.wire.GroupMessage.ReconcileReply;
import io.ashlar.replication.wire.GroupMessage.ReconcileRequest;
import io.ashlar.replication.wire.ReconcileAfterSplit;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One term of this process as a group's primary. It first reconciles the members. Then it numbers
 * entries, sends them to all members in parallel, and commits them in order once all members have
 * them. Callbacks that run after the term has ended find it closed. See {@link Reconciliation},
 * {@link Requests}, {@link CatchUp} for learners, and {@link MaintenanceTask} for background tasks.
 * Owned by the group's shard.
 *
 * <pre>
 *   AWAIT_PROMISES ──all members promised──▶ RECONCILING ──all named ranges committed──▶ SERVING
 * </pre>
 */
public final class Primary implements PrimaryTerm {
    private static final Logger LOG = LoggerFactory.getLogger(Primary.class);

    enum State {
        AWAIT_PROMISES,
        RECONCILING,
        SERVING
    }

    /**
     * Reconcile rewrites ranges in pieces aligned to this size (1 MiB). No atomic write crosses
     * such a boundary, and a piece fits in one message. A trim may cover a whole chunk.
     */
    private static final int RECONCILE_BLOCKS = (1 << 20) / Sizes.BLOCK_BYTES;

    /**
     * Pending entries are resent after this many resend intervals without a reply, or immediately
     * after a reconnect.
     */
    private static final int RESEND_TIMES = 4;

    /**
     * The commit point is sent by itself only after this many ticks without a new entry. Until then
     * the next entry is likely to carry it.
     */
    private static final int COMMIT_NOTE_TICKS = 5;

    /** An uncommitted entry. */
    private static final class Pending {
        final LogEntry entry;
        final Blocks blocks;
        final boolean cached;
        final @Nullable Consumer<PgReply> reply;
        final long beganNanos;
        long storedNanos;
        boolean stored;

        Pending(
                LogEntry entry,
                Blocks blocks,
                boolean cached,
                @Nullable Consumer<PgReply> reply,
                long beganNanos) {
            this.entry = entry;
            this.blocks = blocks;
            this.cached = cached;
            this.reply = reply;
            this.beganNanos = beganNanos;
        }
    }

    private final PgId pg;
    private final GroupEnvironment environment;
    private final Replica replica;
    private final GroupContext group;
    private final RequestTimes times;
    private final Requests requests;
    private final CatchUp catchUps;
    private final Scrub scrub;
    private final Reclaim reclaim;
    private final Coding coding;
    private final List<MaintenanceTask> maintenance;
    private final ReadLeases readLeases;
    private final Reconciliation reconciliation;
    private final long primaryEpoch;
    private final Members members;
    private final ArrayDeque<Pending> pending = new ArrayDeque<>();
    private PgConfig config;
    private State state = State.AWAIT_PROMISES;
    private boolean closed;
    private CompareMarks marks = CompareMarks.none();
    private long firstSequence;
    private long nextSequence;
    private long committedAnnounced;
    private long appendedNanos;

    /** For the local device. */
    private final StoreDeadline storeDeadline = new StoreDeadline();

    private long tickedNanos;

    /** The newest entry that some member may not have fsynced. */
    private long cachedThrough;

    /** The newest entry that was durable on all members when it was committed. */
    private long fsyncedThrough;

    public Primary(
            GroupContext group,
            GroupEnvironment environment,
            Shard shard,
            Replica replica,
            ScrubRecord scrubRecord,
            PgConfig config) {
        this.pg = group.id();
        this.group = group;
        this.environment = environment;
        this.replica = replica;
        this.config = config;
        this.primaryEpoch = config.primaryEpoch();
        this.appendedNanos = environment.clock().nanos();
        this.times = new RequestTimes(pg, environment, replica);
        this.requests = new Requests(this, group, environment, replica);
        RangeLock gate = requests.gate();
        BlockRepair repair = requests.repair();
        this.catchUps = new CatchUp(this, group, environment, replica, shard, gate, repair);
        StripeMaps maps = requests.maps();
        this.reclaim = new Reclaim(this, group, environment, replica, gate, repair, maps);
        this.coding =
                new Coding(
                        this, group, environment, replica, gate, repair, maps, reclaim.changes());

        this.scrub =
                new Scrub(
                        this,
                        group,
                        environment,
                        replica,
                        shard,
                        gate,
                        repair,
                        scrubRecord,
                        coding);
        Sweep sweep = new Sweep(this, group, replica, gate, maps);
        this.maintenance =
                List.of(
                        sweep,
                        scrub,
                        reclaim,
                        new SpanJoining(this, group, environment),
                        new Flattening(
                                this, group, environment, replica, gate, requests.seen(), maps),
                        new Filling(this, group, environment, requests.bases()),
                        new IncomingVolume(this, group, environment, replica, gate, sweep),
                        coding);
        this.readLeases = new ReadLeases(this, group, environment);
        this.reconciliation = new Reconciliation(this, group, replica, environment.reconciles());
        this.members = new Members(group, environment);
        updateMembers();
    }

    // ---- lifecycle

    /**
     * Requests promises from the members. Called once, after construction.
     *
     * @param formerSinceNanos when this process learned of the configuration that preceded this
     *     term
     */
    public void start(long formerSinceNanos) {
        environment.counters().primaryTerms.increment();
        readLeases.begin(config, formerSinceNanos);
        if (environment.rules().has(Rule.COMPARE_MARKS_LOGGED)) {
            marks = CompareMarks.of(replica.log());
        }
        if (!environment.rules().has(Rule.RECONCILE_FIRST)) {
            startAfter(replica.lastSequence());
            state = State.SERVING;
        }
        for (Members.SecondaryState member : members.all()) {
            requestPromise(member);
        }
        reconcileIfPromised();
    }

    /**
     * Ends the term. The next primary decides the outcome of pending entries, and requesters are
     * redirected to it.
     */
    public void close() {
        closed = true;
        pending.clear();
        reconciliation.close();
        requests.close();
        catchUps.close();
        maintenance.forEach(MaintenanceTask::close);
    }

    @Override
    public boolean isClosed() {
        return closed;
    }

    @Override
    public boolean isServing() {
        return !closed && state == State.SERVING;
    }

    @Override
    public long primaryEpoch() {
        return primaryEpoch;
    }

    @Override
    public PgConfig config() {
        return config;
    }

    @Override
    public void afterReads(Runnable then) {
        requests.afterReads(then);
    }

    @Override
    public void afterOlderLeases(Runnable then) {
        if (!closed) {
            readLeases.recallOlder(then);
        }
    }

    @Override
    public void afterCommit(Runnable then) {
        if (!closed) {
            long sequence = pending.isEmpty() ? 0 : nextSequence - 1;
            fsync(_ -> requests.afterCommit(sequence, then));
        }
    }

    RequestTimes times() {
        return times;
    }

    Reclaim reclaim() {
        return reclaim;
    }

    public Requests requests() {
        return requests;
    }

    public BlockRepair repair() {
        return requests.repair();
    }

    public CatchUp catchUps() {
        return catchUps;
    }

    public Coding coding() {
        return coding;
    }

    public Scrub scrub() {
        return scrub;
    }

    public ReadLeases readLeases() {
        return readLeases;
    }

    /** Whether the process is a member, has reported no failure, and its device is not avoided. */
    boolean isHealthy(ProcessId process) {
        return members.isHealthy(process)
                && !environment.slowness().get().hangs().isAvoided(config, process.node());
    }

    boolean hasPromises() {
        return state != State.AWAIT_PROMISES;
    }

    public GroupStatus.Role role() {
        return state == State.SERVING ? GroupStatus.Role.PRIMARY : GroupStatus.Role.RECONCILING;
    }

    /**
     * Applies a newer configuration of the same term, and resends pending entries under its epoch.
     */
    public void onConfig(PgConfig newer) {
        boolean shrinks = newer.members().size() < config.members().size();
        for (NodeId node : config.members().keySet()) {
            if (!newer.members().containsKey(node)) {
                times.onAnswerOf(node, config);
            }
        }
        config = newer;
        updateMembers();
        readLeases.onConfig(newer);
        for (Members.SecondaryState member : members.all()) {
            if (member.promise == null && state == State.AWAIT_PROMISES) {
                requestPromise(member);
            } else {
                resend(member);
            }
        }
        reconcileIfPromised();
        tryCommit();
        if (shrinks && isServing()) {
            fsync(_ -> {});
        }
    }

    /** Applies new targets or a new preferred primary. The configuration itself is unchanged. */
    public void onPlacement(PgConfig newer) {
        config = newer;
        catchUps.dropObsoleteLearners(newer);
    }

    /** Called after this node's view of the control state has changed. */
    public void onView(ControlState former) {
        requests.onView();
        tryCommit();
        maintenance.forEach(work -> work.onView(former));
    }

    /** Resumes after one of this term's proposals has been decided and the term continues. */
    public void resume() {
        if (isServing() && !group.handsOver()) {
            requests.resume();
        }
        tryCommit();
    }

    private void updateMembers() {
        members.update(config, catchUps::durableOf);
        catchUps.dropObsoleteLearners(config);
    }

    // ---- reconcile

    private void requestPromise(Members.SecondaryState member) {
        member.sentNanos = environment.clock().nanos();
        var request =
                new ReconcileRequest(
                        pg,
                        config.epoch(),
                        primaryEpoch,
                        member.process.incarnation(),
                        replica.committed());
        send(
                member.process.node(),
                group.isAfterSplit() && environment.rules().has(Rule.SPLIT_BEFORE_PROMISE)
                        ? new ReconcileAfterSplit(group.groupCount(), request)
                        : request);
    }

    public void onReconcileReply(ProcessId from, ReconcileReply reply) {
        Members.SecondaryState member = members.on(from.node());
        if (state != State.AWAIT_PROMISES
                || member == null
                || reply.primaryEpoch() != primaryEpoch) {
            return;
        }
        if (environment.rules().has(Rule.INCARNATION) && !member.process.equals(from)) {
            return;
        }
        if (reply.lastSequence() < replica.committed()
                && environment.rules().has(Rule.HELD_COMMITTED)) {
            LOG.error(
                    "{}: the log of {} ends at {}, but {} was committed with it; removing it so that it catches up again",
                    pg,
                    from,
                    reply.lastSequence(),
                    replica.committed());
            member.failed = true;
            return;
        }
        member.promise = reply;
        readLeases.onEnd(from);
        reconcileIfPromised();
    }

    private void reconcileIfPromised() {
        if (closed || state != State.AWAIT_PROMISES) {
            return;
        }
        long top = replica.lastSequence();
        Set<BlockRange> named = new LinkedHashSet<>();
        for (LogEntry entry : replica.above(replica.committed())) {
            addPieces(entry.range(), named);
        }
        for (Members.SecondaryState member : members.all()) {
            if (member.promise == null) {
                return;
            }
            top = Math.max(top, member.promise.lastSequence());
            for (LogEntry entry : member.promise.entries()) {
                addPieces(entry.range(), named);
            }
        }
        if (!environment.rules().has(Rule.RECONCILE_ENTRIES)) {
            named.clear();
        }
        startAfter(top);
        for (Members.SecondaryState member : members.all()) {
            member.durable = top;
            member.promise = null;
        }
        cachedThrough = group.mayCache() ? top : 0;
        state = State.RECONCILING;
        reconciliation.start(named);
    }

    private void addPieces(BlockRange range, Set<BlockRange> pieces) {
        if (!environment.rules().has(Rule.RECONCILE_PIECES)) {
            pieces.add(range);
            return;
        }
        for (int first = range.first(), end; first < range.end(); first = end) {
            end = Math.min(range.end(), (first / RECONCILE_BLOCKS + 1) * RECONCILE_BLOCKS);
            pieces.add(new BlockRange(range.chunk(), first, end - first));
        }
    }

    private void startAfter(long sequence) {
        firstSequence = sequence + 1;
        nextSequence = firstSequence;
    }

    void serveIfReconciled() {
        if (!closed
                && state == State.RECONCILING
                && reconciliation.isAppended()
                && pending.isEmpty()) {
            state = State.SERVING;
            fsync(_ -> {}); // the in-sync set may have shrunk
            requests.resume();
            maintenance.forEach(MaintenanceTask::onServing);
        }
    }

    // ---- entries

    /** Returns the compare marks that are valid after the newest entry. */
    CompareMarks marks() {
        return marks;
    }

    /**
     * Appends an entry that rewrites a range with its current, or correct, contents: a TRIM if the
     * layer has none of the blocks, a HIDE if all are zero, else a WRITE. Compare marks stay valid.
     */
    @Override
    public void appendContents(BlockRange range, Blocks blocks, @Nullable Consumer<PgReply> reply) {
        appendContents(range, blocks, marks.of(range), reply);
    }

    /**
     * Like {@link #appendContents(BlockRange, Blocks, Consumer)}, but replaces the range's compare
     * marks.
     */
    void appendContents(
            BlockRange range,
            Blocks blocks,
            List<CompareMark> holding,
            @Nullable Consumer<PgReply> reply) {
        LogEntry.Kind kind = kindOf(range, blocks);
        append(
                kind,
                range,
                kind.hasBlocks() ? blocks : Blocks.checksummed(Payload.EMPTY),
                holding,
                reply);
    }

    @Override
    public void appendTrimOfMoved(BlockRange range) {
        append(LogEntry.Kind.TRIM, range, Blocks.checksummed(Payload.EMPTY), marks.of(range), null);
    }

    static LogEntry.Kind kindOf(BlockRange range, Blocks blocks) {
        if (!blocks.data().isZero()) {
            return LogEntry.Kind.WRITE;
        }
        int absent = 0;
        for (int checksum : blocks.checksums()) {
            absent += checksum == Blocks.ABSENT ? 1 : 0;
        }
        if (absent == blocks.count() || range.chunk().isOfFirstLayer()) {
            return LogEntry.Kind.TRIM;
        }
        return absent == 0 ? LogEntry.Kind.HIDE : LogEntry.Kind.WRITE;
    }

    @Override
    public void append(
            LogEntry.Kind kind,
            BlockRange range,
            Blocks blocks,
            @Nullable Consumer<PgReply> reply) {
        append(kind, range, blocks, List.of(), reply);
    }

    /**
     * Appends an entry with compare marks.
     *
     * @param holding all marks that are valid for the range after the entry
     */
    void append(
            LogEntry.Kind kind,
            BlockRange range,
            Blocks blocks,
            List<CompareMark> holding,
            @Nullable Consumer<PgReply> reply) {
        append(kind, range, blocks, holding, false, null, reply);
    }

    /**
     * Appends a host's write. It may be acknowledged without fsync if the volume's durability
     * allows it and another node also has it.
     */
    void write(
            LogEntry.Kind kind,
            BlockRange range,
            Blocks blocks,
            List<CompareMark> holding,
            Consumer<PgReply> reply) {
        append(kind, range, blocks, holding, mayCache(range.chunk().volume()), null, reply);
    }

    /**
     * Appends a host's write of whole blocks.
     *
     * @param origin the request that carried exactly these blocks, if any
     */
    void writeWhole(
            BlockRange range,
            Blocks blocks,
            @Nullable RequestOrigin origin,
            Consumer<PgReply> reply) {
        boolean cached = mayCache(range.chunk().volume());
        append(LogEntry.Kind.WRITE, range, blocks, List.of(), cached, origin, reply);
    }

    private boolean mayCache(VolumeId volume) {
        boolean isAlone = config.members().size() == 1 && environment.rules().has(Rule.LONE_FORCES);
        return !isAlone && !group.mayBeAlone() && group.mayCache(volume);
    }

    /**
     * Whether a trim of a range that was just found empty needs no entry: the finding is as valid
     * as a read, as durable as the entry would be, and there is no compare mark to remove.
     */
    boolean mayOmitTrim(BlockRange range) {
        return hasLease()
                && !isUncommitted(range)
                && (cachedThrough <= fsyncedThrough || mayCache(range.chunk().volume()))
                && marks.of(range).isEmpty();
    }

    /**
     * Replies once all committed entries are durable on every member. Appends a no-op entry that is
     * fsynced; members persist their logs in order.
     */
    void fsync(Consumer<PgReply> reply) {
        LogEntry last = replica.newest();
        if (last == null || cachedThrough <= fsyncedThrough) {
            reply.accept(PgReply.DONE);
            return;
        }
        BlockRange range = new BlockRange(last.range().chunk(), last.range().first(), 1);
        append(
                LogEntry.Kind.FORCE,
                range,
                Blocks.checksummed(Payload.EMPTY),
                marks.of(range),
                !environment.rules().has(Rule.FLUSH_FORCES),
                null,
                _ -> reply.accept(PgReply.DONE)); // also succeeds if the group is not accepting
        // writes
    }

    /**
     * Numbers an entry, stores it, and sends it to members and learners. {@code reply} is called
     * when it commits.
     */
    private void append(
            LogEntry.Kind kind,
            BlockRange range,
            Blocks blocks,
            List<CompareMark> holding,
            boolean cached,
            @Nullable RequestOrigin origin,
            @Nullable Consumer<PgReply> reply) {
        LogEntry entry = new LogEntry(config.epoch(), nextSequence++, kind, range, holding);
        marks.onAppend(entry);
        reclaim.onAppend(entry);
        requests.maps().onAppend(range.chunk());
        Pending item = new Pending(entry, blocks, cached, reply, environment.clock().nanos());
        pending.addLast(item);
        appendedNanos = item.beganNanos;
        group.markActive();
        if (cached) {
            cachedThrough = entry.sequence();
        }
        replica.append(
                entry,
                blocks,
                cached,
                stored -> {
                    if (closed) {
                        return;
                    }
                    if (!stored) {
                        group.leave(String.valueOf(replica.failure()));
                        return;
                    }
                    item.stored = true;
                    item.storedNanos = environment.clock().nanos();
                    storeDeadline.reset();
                    times.onLocalAnswer();
                    tryCommit();
                });
        Prepare prepare = prepare(item);
        sendToMembers(prepare, origin);
        catchUps.onAppend(prepare);
    }

    /** A member that sent the data itself gets a reference to its request instead. */
    private void sendToMembers(Prepare prepare, @Nullable RequestOrigin origin) {
        if (origin == null || !members.isHealthy(origin.process())) {
            environment.transport().sendToAll(Lane.DATA, members.nodes(), prepare);
            return;
        }
        ProcessId sender = origin.process();
        NodeId node = sender.node();
        environment.transport().sendToAll(Lane.DATA, members.nodes().headSet(node, false), prepare);
        send(node, PrepareByReference.of(prepare, sender.incarnation(), origin.requestId()));
        environment.transport().sendToAll(Lane.DATA, members.nodes().tailSet(node, false), prepare);
    }

    /**
     * Resends after a member failed to resolve a reference. The member has ignored every entry
     * since.
     */
    public void onDataMissing(ProcessId from, DataMissing missing) {
        Members.SecondaryState member = members.on(from.node());
        if (missing.primaryEpoch() == primaryEpoch
                && member != null
                && member.process.equals(from)) {
            resend(member);
        }
    }

    private Prepare prepare(Pending item) {
        return new Prepare(
                pg,
                config.epoch(),
                primaryEpoch,
                firstSequence,
                replica.committed(),
                item.entry,
                item.blocks,
                item.cached);
    }

    public void onPrepareAck(ProcessId from, PrepareAck ack) {
        if (ack.primaryEpoch() != primaryEpoch) {
            return;
        }
        if (state == State.AWAIT_PROMISES) {
            Members.SecondaryState waited = members.on(from.node());
            if (waited != null && waited.process.equals(from)) {
                waited.failed |= ack.failed(); // it will never promise
                if (ack.failed()) {
                    readLeases.onEnd(from);
                }
            }
            return;
        }
        times.onAnswerOf(from.node(), config);
        if (catchUps.onPrepareAck(from, ack)) {
            tryCommit();
            return;
        }
        Members.SecondaryState member = members.on(from.node());
        if (member == null
                || (environment.rules().has(Rule.INCARNATION) && !member.process.equals(from))) {
            return;
        }
        member.failed |= ack.failed();
        if (ack.failed()) {
            readLeases.onEnd(from);
        }
        if (ack.durable() > member.durable) {
            member.durable = ack.durable();
            member.storeDeadline.reset();
            member.sentNanos = environment.clock().nanos();
            tryCommit();
        }
    }

    /**
     * Commits, in order, the entries that all members of the current and any proposed configuration
     * have.
     */
    void tryCommit() {
        boolean committedAny = false;
        while (!closed && !pending.isEmpty() && !readLeases.areHeldByNonMembers()) {
            Pending head = pending.peekFirst();
            if (!isHeld(head)) {
                break;
            }
            pending.removeFirst();
            replica.commitTo(head.entry.sequence());
            committedAny = true;
            if (!head.cached) {
                fsyncedThrough = head.entry.sequence();
            }
            if (head.reply != null) {
                if (head.entry.kind() != LogEntry.Kind.FORCE) {
                    if (head.stored) {
                        times.onCommitted(head.entry, head.beganNanos, head.storedNanos);
                    }
                    environment.counters().writes.increment();
                    environment.counters().writtenBytes.add(head.blocks.data().length());
                }
                head.reply.accept(
                        config.members().size() >= group.inSyncMin()
                                ? PgReply.DONE
                                : new PgReply.Busy(belowMinimum()));
                times.onReplied();
            }
        }
        if (committedAny && !closed) {
            reconciliation.onCommit(replica.committed());
            requests.onCommit();
            serveIfReconciled();
        }
    }

    private boolean isHeld(Pending item) {
        boolean counts = item.reply == null && !environment.rules().has(Rule.RECONCILE_STABLE);
        return counts || (item.stored && isHeldByAll(item.entry.sequence()));
    }

    String belowMinimum() {
        return pg
                + " has "
                + config.members().size()
                + " in-sync replicas, the pool wants "
                + group.inSyncMin();
    }

    private boolean isHeldByAll(long sequence) {
        int missing = members.lacking(sequence);
        for (ProcessId bound : group.boundLearners()) {
            if (catchUps.durableOf(bound) < sequence) {
                missing++;
            }
        }
        missing += catchUps.countBlockingCommit(sequence);
        return missing == 0 || (!environment.rules().has(Rule.ALL_MEMBERS) && missing == 1);
    }

    @Override
    public boolean isUncommitted(BlockRange range) {
        for (Pending item : pending) {
            if (item.entry.range().overlaps(range)) {
                return true;
            }
        }
        return false;
    }

    @Override
    public List<BlockRange> uncommittedRanges() {
        List<BlockRange> ranges = new ArrayList<>(pending.size());
        for (Pending item : pending) {
            ranges.add(item.entry.range());
        }
        return ranges;
    }

    @Override
    public long nextSequence() {
        return nextSequence;
    }

    /**
     * Whether local reads are currently allowed: every member has recently renewed this process's
     * lease.
     */
    @Override
    public boolean hasLease() {
        return hasLease(0);
    }

    /** Whether the lease stays valid for at least this long without renewal. */
    boolean hasLease(long forNanos) {
        if (closed || group.handsOver() || !members.haveValidLeases(forNanos)) {
            return false;
        }
        for (ProcessId bound : group.boundLearners()) {
            if (!environment.leases().holds(bound, group.viewIndex(), forNanos)) {
                return false;
            }
        }
        return true;
    }

    @Override
    public boolean acceptsBackgroundWrites() {
        return config.members().size() >= group.inSyncMin() && isWritable();
    }

    @Override
    public boolean hasHeadroom() {
        return acceptsBackgroundWrites()
                && environment.rules().hasHeadroom(replica.device().space())
                && (members.haveHeadroom() || !environment.rules().has(Rule.HEADROOM));
    }

    @Override
    public boolean isWritable() {
        return replica.device().space().writable() && members.areWritable();
    }

    /** Whether a secondary is eligible to become primary. */
    boolean canBePrimary(NodeId node, long nowNanos) {
        return members.canBePrimary(node, replica.committed(), nowNanos);
    }

    // ---- timers and connections

    /** Returns the members to remove. */
    Set<NodeId> lostMembers() {
        return members.lost();
    }

    /**
     * Detects members whose device has long failed to store an entry that another member has, so
     * that they can be removed. If all members stall, none is removed.
     *
     * @return the reason to leave the group, if the local device is hung
     */
    public Optional<String> detectHungDevice(long nowNanos) {
        long stepNanos = Math.min(nowNanos - tickedNanos, 4 * environment.settings().tickNanos());
        tickedNanos = nowNanos;
        Pending oldest = pending.peekFirst();
        long sequence = oldest == null ? 0 : oldest.entry.sequence();
        boolean isStored = oldest != null && oldest.stored;
        members.advanceDeadlines(isStored ? sequence : Long.MIN_VALUE, stepNanos);
        boolean hasAnother = oldest != null && members.lacking(sequence) < members.all().size();
        storeDeadline.advance(hasAnother && !isStored, stepNanos);
        return storeDeadline.hasPassed()
                ? Optional.of("device " + replica.device().id() + " has stopped completing writes")
                : Optional.empty();
    }

    public void onTick(long nowNanos) {
        long resendNanos = environment.settings().resendNanos();
        for (Members.SecondaryState member : members.all()) {
            if (!environment.leases().holds(member.process, group.viewIndex())) {
                member.freshNanos = nowNanos;
            }
            if (nowNanos - member.sentNanos < resendNanos) {
                continue;
            }
            if (state == State.AWAIT_PROMISES) {
                if (member.promise == null) {
                    requestPromise(member);
                }
            } else if (!pending.isEmpty()
                    && member.durable < pending.peekFirst().entry.sequence()
                    && nowNanos - member.sentNanos >= RESEND_TIMES * resendNanos
                    && !mayBeQueued(member, pending.peekFirst(), nowNanos)) {
                resend(member);
            }
        }
        if (replica.committed() > committedAnnounced
                && pending.isEmpty()
                && state == State.SERVING
                && nowNanos - appendedNanos
                        >= COMMIT_NOTE_TICKS * environment.settings().tickNanos()) {
            committedAnnounced = replica.committed();
            CommitNote note = new CommitNote(pg, config.epoch(), primaryEpoch, committedAnnounced);
            for (Members.SecondaryState member : members.all()) {
                send(member.process.node(), note);
            }
        }
        requests.onTick();
        readLeases.settle();
        catchUps.onTick(nowNanos);
        tryCommit();
        maintenance.forEach(work -> work.onTick(nowNanos));
    }

    /** Whether an entry may still be in the send queue, where copies would add to the backlog. */
    private boolean mayBeQueued(Members.SecondaryState member, Pending item, long nowNanos) {
        long backlogNanos = environment.transport().backlogNanos(member.process.node());
        long ageNanos = Math.min(nowNanos - member.sentNanos, nowNanos - item.beganNanos);
        return backlogNanos > 0
                && ageNanos < backlogNanos + RESEND_TIMES * environment.settings().resendNanos();
    }

    /** Whether ticks can be skipped while all members are reachable. */
    public boolean isIdle(long nowNanos) {
        return state == State.SERVING
                && pending.isEmpty()
                && committedAnnounced >= replica.committed()
                && requests.isIdle()
                && readLeases.isIdle()
                && catchUps.count() == 0
                && maintenance.stream().allMatch(work -> work.isIdle(nowNanos))
                && members.all().stream().noneMatch(member -> member.failed);
    }

    /**
     * Called when a connection to a peer is established. Messages sent on the previous one may be
     * lost.
     */
    public void onConnected(ProcessId peer) {
        catchUps.onConnected(peer);
        Members.SecondaryState member = members.on(peer.node());
        if (member == null || !member.process.equals(peer)) {
            return;
        }
        if (state == State.AWAIT_PROMISES) {
            requestPromise(member);
        } else {
            resend(member);
            committedAnnounced = 0;
        }
    }

    /** Resends the entries that the member has not acknowledged. */
    private void resend(Members.SecondaryState member) {
        member.sentNanos = environment.clock().nanos();
        for (Pending item : pending) {
            if (item.entry.sequence() > member.durable) {
                send(member.process.node(), prepare(item));
            }
        }
    }

    @Override
    public void send(NodeId to, GroupMessage message) {
        environment.transport().send(Lane.DATA, to, message);
    }
}
