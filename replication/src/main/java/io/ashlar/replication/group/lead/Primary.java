package io.ashlar.replication.group.lead;

import io.ashlar.chunkstore.Blocks;
import io.ashlar.chunkstore.LogEntry;
import io.ashlar.common.BlockRange;
import io.ashlar.common.CompareMark;
import io.ashlar.common.NodeId;
import io.ashlar.common.Payload;
import io.ashlar.common.PgId;
import io.ashlar.common.ProcessId;
import io.ashlar.common.Shard;
import io.ashlar.common.Sizes;
import io.ashlar.common.StageTimes;
import io.ashlar.common.StageTimes.Span;
import io.ashlar.common.VolumeId;
import io.ashlar.metadata.state.ControlState;
import io.ashlar.metadata.state.PgConfig;
import io.ashlar.replication.GroupStatus;
import io.ashlar.replication.PeerTransport.Lane;
import io.ashlar.replication.PgReply;
import io.ashlar.replication.PgRules.Rule;
import io.ashlar.replication.group.blocks.BlockRepair;
import io.ashlar.replication.group.blocks.Lead;
import io.ashlar.replication.group.blocks.RangeGate;
import io.ashlar.replication.group.replica.GroupContext;
import io.ashlar.replication.group.replica.Replica;
import io.ashlar.replication.group.shared.GroupEnvironment;
import io.ashlar.replication.group.teach.CatchUp;
import io.ashlar.replication.group.upkeep.ArrivingVolume;
import io.ashlar.replication.group.upkeep.Flattening;
import io.ashlar.replication.group.upkeep.Reclaim;
import io.ashlar.replication.group.upkeep.Scrub;
import io.ashlar.replication.group.upkeep.ScrubRecord;
import io.ashlar.replication.group.upkeep.Sweep;
import io.ashlar.replication.group.upkeep.Upkeep;
import io.ashlar.replication.wire.ForwardMessage.DataMissing;
import io.ashlar.replication.wire.ForwardMessage.PrepareByReference;
import io.ashlar.replication.wire.GroupMessage;
import io.ashlar.replication.wire.GroupMessage.CommitNote;
import io.ashlar.replication.wire.GroupMessage.Prepare;
import io.ashlar.replication.wire.GroupMessage.PrepareAck;
import io.ashlar.replication.wire.GroupMessage.ReconcileReply;
import io.ashlar.replication.wire.GroupMessage.ReconcileRequest;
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
 * This process leads a group, for one lead: it makes the members equal (reconcile), then numbers
 * entries, sends them to every member in parallel and commits them in order when all hold them. It
 * lives until the lead ends; callbacks that come later find it closed. Reconcile's entries are in
 * {@link Reconciliation}, requests in {@link Requests}, learners in {@link CatchUp}, what nobody
 * waits for in {@link Upkeep}. Owned by the group's shard.
 *
 * <pre>
 *   AWAIT_PROMISES ──all members promised──▶ RECONCILING ──all named ranges committed──▶ SERVING
 * </pre>
 */
public final class Primary implements Lead {
    private static final Logger LOG = LoggerFactory.getLogger(Primary.class);

    enum State {
        AWAIT_PROMISES,
        RECONCILING,
        SERVING
    }

    /**
     * Contents are written again in pieces that end at multiples of this: no write that is one step
     * goes beyond such an end (an aligned mebibyte), and a message has room for a piece. A trim may
     * be of a whole chunk.
     */
    private static final int RECONCILE_BLOCKS = (1 << 20) / Sizes.BLOCK_BYTES;

    /**
     * Without an answer for so many resend times, all that is pending goes out again; a lost stream
     * does it at once.
     */
    private static final int RESEND_TIMES = 4;

    /** An entry that is not committed. */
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
    private final Requests requests;
    private final CatchUp teaching;
    private final Scrub scrub;
    private final List<Upkeep> upkeep;
    private final ReadLeases loans;
    private final Reconciliation reconciliation;
    private final long leadEpoch;
    private final Members members;
    private final ArrayDeque<Pending> pending = new ArrayDeque<>();
    private PgConfig config;
    private State state = State.AWAIT_PROMISES;
    private boolean closed;
    private CompareMarks marks = CompareMarks.none();
    private long firstSequence;
    private long nextSequence;
    private long committedTold;

    /** Of this process's own device. */
    private final HungDeviceDetector standstill = new HungDeviceDetector();

    private long tickedNanos;

    /** The newest entry that some member perhaps has in its cache only. */
    private long cachedThrough;

    /** The newest one that all had on stable storage when it was committed. */
    private long forcedThrough;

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
        this.leadEpoch = config.leadEpoch();
        this.requests = new Requests(this, group, environment, replica);
        RangeGate gate = requests.gate();
        BlockRepair mending = requests.mending();
        this.teaching = new CatchUp(this, group, environment, replica, shard, gate, mending);
        this.scrub =
                new Scrub(this, group, environment, replica, shard, gate, mending, scrubRecord);
        Sweep sweep = new Sweep(this, group, replica, gate);
        this.upkeep =
                List.of(
                        sweep,
                        scrub,
                        new Reclaim(this, group, environment, replica, gate),
                        new Flattening(this, group, environment, replica, gate, requests.seen()),
                        new ArrivingVolume(this, group, environment, replica, gate, sweep));
        this.loans = new ReadLeases(this, group, environment);
        this.reconciliation = new Reconciliation(this, group, replica, environment.reconciles());
        this.members = new Members(group, environment);
        takeMembers();
    }

    // ---- life

    /**
     * Asks the members to promise. Called once, after construction.
     *
     * @param formerSinceNanos since when this process knew the configuration before this lead
     */
    public void start(long formerSinceNanos) {
        environment.counters().leads.increment();
        loans.begin(config, formerSinceNanos);
        if (environment.rules().has(Rule.COMPARE_MARKS_LOGGED)) {
            marks = CompareMarks.of(replica.log());
        }
        if (!environment.rules().has(Rule.RECONCILE_FIRST)) {
            firstSequence = replica.lastSequence() + 1;
            nextSequence = firstSequence;
            state = State.SERVING;
        }
        for (Members.Fellow member : members.all()) {
            askPromise(member);
        }
        reconcileIfPromised();
    }

    /**
     * The lead is over. What is pending is decided by whoever leads next; askers are told to look
     * for it.
     */
    public void close() {
        closed = true;
        pending.clear();
        reconciliation.close();
        requests.close();
        teaching.close();
        upkeep.forEach(Upkeep::close);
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
    public long leadEpoch() {
        return leadEpoch;
    }

    @Override
    public PgConfig config() {
        return config;
    }

    @Override
    public void afterReads(Runnable then) {
        requests.afterReads(then);
    }

    public Requests requests() {
        return requests;
    }

    public BlockRepair mending() {
        return requests.mending();
    }

    public CatchUp teaching() {
        return teaching;
    }

    public Scrub scrub() {
        return scrub;
    }

    public ReadLeases loans() {
        return loans;
    }

    /** Whether the process is a member that follows, as far as it has told. */
    boolean isSound(ProcessId process) {
        return members.isSound(process);
    }

    public GroupStatus.Role role() {
        return state == State.SERVING ? GroupStatus.Role.PRIMARY : GroupStatus.Role.RECONCILING;
    }

    /** A newer configuration of the same lead. What is pending goes out again under its epoch. */
    public void onConfig(PgConfig newer) {
        boolean shrinks = newer.members().size() < config.members().size();
        config = newer;
        takeMembers();
        loans.onConfig(newer);
        for (Members.Fellow member : members.all()) {
            if (member.promise == null && state == State.AWAIT_PROMISES) {
                askPromise(member);
            } else {
                resend(member);
            }
        }
        reconcileIfPromised();
        tryCommit();
        if (shrinks && isServing()) {
            force(_ -> {});
        }
    }

    /** The planner wants other targets, or another primary; the configuration is as it was. */
    public void onPlacement(PgConfig newer) {
        config = newer;
        teaching.forgetStrangers(newer);
    }

    /** This node's view has moved on from a former one. */
    public void onView(ControlState former) {
        requests.onView();
        tryCommit();
        upkeep.forEach(work -> work.onView(former));
    }

    /** A proposal of this lead was decided, and the lead goes on. */
    public void resume() {
        if (isServing() && !group.handsOver()) {
            requests.resume();
        }
        tryCommit();
    }

    private void takeMembers() {
        members.take(config, teaching::durableOf);
        teaching.forgetStrangers(config);
    }

    // ---- reconcile

    private void askPromise(Members.Fellow member) {
        member.sentNanos = environment.clock().nanos();
        send(
                member.process.node(),
                new ReconcileRequest(
                        pg,
                        config.epoch(),
                        leadEpoch,
                        member.process.incarnation(),
                        replica.committed()));
    }

    public void onReconcileReply(ProcessId from, ReconcileReply reply) {
        Members.Fellow member = members.on(from.node());
        if (state != State.AWAIT_PROMISES || member == null || reply.leadEpoch() != leadEpoch) {
            return;
        }
        if (environment.rules().has(Rule.INCARNATION) && !member.process.equals(from)) {
            return;
        }
        if (reply.lastSequence() < replica.committed()
                && environment.rules().has(Rule.HELD_COMMITTED)) {
            LOG.error(
                    "{}: the log of {} ends at {}, but {} was committed with it; it is taken out,"
                            + " and learns anew",
                    pg,
                    from,
                    reply.lastSequence(),
                    replica.committed());
            member.failed = true;
            return;
        }
        member.promise = reply;
        loans.onEnd(from);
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
        for (Members.Fellow member : members.all()) {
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
        firstSequence = top + 1;
        nextSequence = firstSequence;
        for (Members.Fellow member : members.all()) {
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

    void serveIfReconciled() {
        if (!closed
                && state == State.RECONCILING
                && reconciliation.isAppended()
                && pending.isEmpty()) {
            state = State.SERVING;
            force(_ -> {}); // perhaps the set has shrunk
            requests.resume();
            upkeep.forEach(Upkeep::onServing);
        }
    }

    // ---- entries

    /** The marks that hold after the newest entry. */
    CompareMarks marks() {
        return marks;
    }

    /**
     * Appends the contents that the range has already in its layer, or should have: a WRITE, a TRIM
     * if the layer has none of the blocks, or a HIDE if all are zeros. Marks go on holding.
     */
    @Override
    public void appendContents(BlockRange range, Blocks blocks, @Nullable Consumer<PgReply> reply) {
        appendContents(range, blocks, marks.of(range), reply);
    }

    /** Likewise, after which these marks hold for the range. */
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
     * Likewise, with marks.
     *
     * @param holding every mark that holds for the range after it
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
     * Appends what a host writes. It may be cached if the volume's durability is that, and as long
     * as another node has it too.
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
     * The same for whole blocks.
     *
     * @param origin the request that has exactly these blocks, if there is one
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
                && (cachedThrough <= forcedThrough || mayCache(range.chunk().volume()))
                && marks.of(range).isEmpty();
    }

    /**
     * Tells when all that is committed is on stable storage, at every member: an entry that changes
     * nothing is there then, and each has its log in order.
     */
    void force(Consumer<PgReply> reply) {
        LogEntry last = replica.newest();
        if (last == null || cachedThrough <= forcedThrough) {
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
                _ -> reply.accept(PgReply.DONE)); // also where the group takes no writes
    }

    /**
     * Numbers an entry, stores it and sends it to all that need it. {@code reply} is told when it
     * is decided.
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
        Pending item = new Pending(entry, blocks, cached, reply, environment.clock().nanos());
        pending.addLast(item);
        group.stir();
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
                    standstill.end();
                    tryCommit();
                });
        Prepare prepare = prepare(item);
        sendToMembers(prepare, origin);
        teaching.onAppend(prepare);
    }

    /** A member that sent the data itself gets a reference to its request instead. */
    private void sendToMembers(Prepare prepare, @Nullable RequestOrigin origin) {
        if (origin == null || !members.isSound(origin.process())) {
            environment.transport().sendToAll(Lane.DATA, members.nodes(), prepare);
            return;
        }
        ProcessId sender = origin.process();
        NodeId node = sender.node();
        environment.transport().sendToAll(Lane.DATA, members.nodes().headSet(node, false), prepare);
        send(node, PrepareByReference.of(prepare, sender.incarnation(), origin.requestId()));
        environment.transport().sendToAll(Lane.DATA, members.nodes().tailSet(node, false), prepare);
    }

    /** A member could not resolve a reference, and has ignored every entry since. */
    public void onDataMissing(ProcessId from, DataMissing missing) {
        Members.Fellow member = members.on(from.node());
        if (missing.leadEpoch() == leadEpoch && member != null && member.process.equals(from)) {
            resend(member);
        }
    }

    private Prepare prepare(Pending item) {
        return new Prepare(
                pg,
                config.epoch(),
                leadEpoch,
                firstSequence,
                replica.committed(),
                item.entry,
                item.blocks,
                item.cached);
    }

    public void onPrepareAck(ProcessId from, PrepareAck ack) {
        if (ack.leadEpoch() != leadEpoch) {
            return;
        }
        if (state == State.AWAIT_PROMISES) {
            Members.Fellow waited = members.on(from.node());
            if (waited != null && waited.process.equals(from)) {
                waited.failed |= ack.failed(); // it will never promise
                if (ack.failed()) {
                    loans.onEnd(from);
                }
            }
            return;
        }
        if (teaching.onPrepareAck(from, ack)) {
            tryCommit();
            return;
        }
        Members.Fellow member = members.on(from.node());
        if (member == null
                || (environment.rules().has(Rule.INCARNATION) && !member.process.equals(from))) {
            return;
        }
        member.failed |= ack.failed();
        if (ack.failed()) {
            loans.onEnd(from);
        }
        if (ack.durable() > member.durable) {
            member.durable = ack.durable();
            member.standstill.end();
            member.sentNanos = environment.clock().nanos();
            tryCommit();
        }
    }

    /** Commits, in order, what all members of the configuration (and of a proposed one) hold. */
    void tryCommit() {
        boolean committedAny = false;
        while (!closed && !pending.isEmpty() && !loans.areOutside()) {
            Pending head = pending.peekFirst();
            if (!isHeld(head)) {
                break;
            }
            pending.removeFirst();
            replica.commitTo(head.entry.sequence());
            committedAny = true;
            if (!head.cached) {
                forcedThrough = head.entry.sequence();
            }
            if (head.reply != null) {
                if (head.entry.kind() != LogEntry.Kind.FORCE) {
                    noteStages(head);
                    environment.counters().writes.increment();
                    environment.counters().writtenBytes.add(head.blocks.data().length());
                }
                head.reply.accept(
                        config.members().size() >= group.inSyncMin()
                                ? PgReply.DONE
                                : new PgReply.Busy(belowMinimum()));
            }
        }
        if (committedAny && !closed) {
            reconciliation.onCommit(replica.committed());
            requests.onCommit();
            serveIfReconciled();
        }
    }

    private void noteStages(Pending item) {
        if (item.entry.kind() == LogEntry.Kind.WRITE && item.stored) {
            VolumeId volume = item.entry.range().chunk().volume();
            StageTimes stages = environment.counters().stages;
            stages.add(volume, false, Span.DEVICE, item.storedNanos - item.beganNanos);
            stages.add(volume, false, Span.COPIES, environment.clock().nanos() - item.storedNanos);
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
            if (teaching.durableOf(bound) < sequence) {
                missing++;
            }
        }
        missing += teaching.levelAndMissing(sequence);
        return missing == 0 || (!environment.rules().has(Rule.ALL_MEMBERS) && missing == 1);
    }

    /** Whether an uncommitted entry changes these blocks. */
    @Override
    public boolean isUncommitted(BlockRange range) {
        for (Pending item : pending) {
            if (item.entry.range().overlaps(range)) {
                return true;
            }
        }
        return false;
    }

    /** Ranges of all uncommitted entries. */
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
     * Whether this process may read from its own store at this instant: every member has a fresh
     * answer to its name.
     */
    @Override
    public boolean hasLease() {
        return hasLease(0);
    }

    /** Whether it may, and may go on for so long whatever the members do. */
    boolean hasLease(long forNanos) {
        if (closed || group.handsOver() || !members.giveLease(forNanos)) {
            return false;
        }
        for (ProcessId bound : group.boundLearners()) {
            if (!environment.leases().holds(bound, group.viewIndex(), forNanos)) {
                return false;
            }
        }
        return true;
    }

    /** Whether the group takes data that nobody waits for. */
    @Override
    public boolean takesMore() {
        return config.members().size() >= group.inSyncMin() && isWritable();
    }

    /** Whether all members' devices take writes, as far as they told. */
    @Override
    public boolean isWritable() {
        return replica.device().space().writable() && members.areWritable();
    }

    /** Whether a backup could lead as well as this process does. */
    boolean canLead(NodeId node, long nowNanos) {
        return members.canLead(node, replica.committed(), nowNanos);
    }

    // ---- timers and streams

    /** Members that must be taken out. */
    Set<NodeId> lostMembers() {
        return members.lost();
    }

    /**
     * Looks who stores nothing for long while another has what it lacks: nobody is to wait for such
     * a one any more. Where all stand still nobody is to blame.
     *
     * @return why this process should leave the group, if it is the one
     */
    public Optional<String> lookForStandstill(long nowNanos) {
        long stepNanos = Math.min(nowNanos - tickedNanos, 4 * environment.settings().tickNanos());
        tickedNanos = nowNanos;
        Pending oldest = pending.peekFirst();
        long sequence = oldest == null ? 0 : oldest.entry.sequence();
        boolean isStored = oldest != null && oldest.stored;
        boolean hasAnother = false;
        for (Members.Fellow member : members.all()) {
            member.standstill.look(isStored && member.durable < sequence, stepNanos);
            hasAnother |= oldest != null && member.durable >= sequence;
        }
        standstill.look(hasAnother && !isStored, stepNanos);
        return standstill.isTooLong()
                ? Optional.of("device " + replica.device().id() + " has stored nothing for long")
                : Optional.empty();
    }

    public void onTick(long nowNanos) {
        long resendNanos = environment.settings().resendNanos();
        for (Members.Fellow member : members.all()) {
            if (!environment.leases().holds(member.process, group.viewIndex())) {
                member.freshNanos = nowNanos;
            }
            if (nowNanos - member.sentNanos < resendNanos) {
                continue;
            }
            if (state == State.AWAIT_PROMISES) {
                if (member.promise == null) {
                    askPromise(member);
                }
            } else if (!pending.isEmpty()
                    && member.durable < pending.peekFirst().entry.sequence()
                    && nowNanos - member.sentNanos >= RESEND_TIMES * resendNanos) {
                resend(member);
            }
        }
        if (replica.committed() > committedTold && pending.isEmpty() && state == State.SERVING) {
            committedTold = replica.committed();
            CommitNote note = new CommitNote(pg, config.epoch(), leadEpoch, committedTold);
            for (Members.Fellow member : members.all()) {
                send(member.process.node(), note);
            }
        }
        requests.onTick();
        loans.settle();
        teaching.onTick(nowNanos);
        tryCommit();
        upkeep.forEach(work -> work.onTick(nowNanos));
    }

    /** Whether a tick would find nothing to do while all members are heard. */
    public boolean isAtRest(long nowNanos) {
        return state == State.SERVING
                && pending.isEmpty()
                && committedTold >= replica.committed()
                && requests.isAtRest()
                && loans.isAtRest()
                && teaching.count() == 0
                && upkeep.stream().allMatch(work -> work.isAtRest(nowNanos))
                && members.all().stream().noneMatch(member -> member.failed);
    }

    /** A new stream to a process stands; what was sent by the former may be lost. */
    public void onConnected(ProcessId peer) {
        teaching.onConnected(peer);
        Members.Fellow member = members.on(peer.node());
        if (member == null || !member.process.equals(peer)) {
            return;
        }
        if (state == State.AWAIT_PROMISES) {
            askPromise(member);
        } else {
            resend(member);
        }
    }

    /** Sends again what the member has not confirmed. */
    private void resend(Members.Fellow member) {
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
