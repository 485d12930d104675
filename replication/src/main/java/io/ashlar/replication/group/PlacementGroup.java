package io.ashlar.replication.group;

import io.ashlar.chunkstore.ChunkDevice;
import io.ashlar.common.Check;
import io.ashlar.common.PgId;
import io.ashlar.common.ProcessId;
import io.ashlar.common.Shard;
import io.ashlar.metadata.cluster.ClusterCommand.ReconfigureGroup.Change;
import io.ashlar.metadata.cluster.PgConfig;
import io.ashlar.metadata.cluster.Pool;
import io.ashlar.metadata.jobs.JobBoard;
import io.ashlar.metadata.jobs.JobKind;
import io.ashlar.metadata.jobs.JobRecord;
import io.ashlar.metadata.jobs.UpgradeScrub;
import io.ashlar.metadata.state.ControlState;
import io.ashlar.replication.GroupStatus;
import io.ashlar.replication.MoveOutcome;
import io.ashlar.replication.PgReply;
import io.ashlar.replication.PgRequest;
import io.ashlar.replication.PgRules.Rule;
import io.ashlar.replication.ScrubStatus;
import io.ashlar.replication.group.coding.Coding;
import io.ashlar.replication.group.device.DevicePlacement;
import io.ashlar.replication.group.device.ReplicaDevice;
import io.ashlar.replication.group.device.ReplicaLocation;
import io.ashlar.replication.group.maintenance.ScrubRecord;
import io.ashlar.replication.group.primary.Membership;
import io.ashlar.replication.group.primary.Primary;
import io.ashlar.replication.group.primary.RequestOrigin;
import io.ashlar.replication.group.replica.GroupContext;
import io.ashlar.replication.group.replica.Proposals;
import io.ashlar.replication.group.replica.Recording;
import io.ashlar.replication.group.replica.Replica;
import io.ashlar.replication.group.secondary.Follower;
import io.ashlar.replication.group.secondary.LocalReads;
import io.ashlar.replication.group.shared.GroupEnvironment;
import io.ashlar.replication.group.shared.HandOvers.ShutdownStage;
import io.ashlar.replication.wire.GroupMessage;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One placement group in this process: its configuration, the highest promised epoch, and the local
 * role of primary, secondary, learner or joining node (docs/dev/protocol.md, "Rules of placement
 * groups"). Confined to one shard. {@link Takeover} and {@link Joining} ask for a role, and {@link
 * GroupMessages} delivers messages to it.
 *
 * <pre>
 *   outside ──a target──▶ learner ──promoted──▶ secondary ──takeover or hand-over──▶ primary
 *      ▲                     │                    │    ▲                               │
 *      │                     │                    │    └───────another is primary──────┤
 *      └──────aborted────────┴──────removed───────┴────────────────────────────────────┘
 * </pre>
 *
 * <p>A member whose device fails resigns, and has no role until it is removed.
 *
 * <p>Invariants:
 *
 * <ul>
 *   <li>{@code epoch} never falls, and is at least the configuration's.
 *   <li>{@code primary} is set only if the configuration names this process, and it had promised no
 *       higher epoch when that arrived.
 *   <li>Roles of members change only with the view. A proposal constrains this process from its
 *       submission on, but grants it nothing.
 * </ul>
 */
public final class PlacementGroup {
    private static final Logger LOG = LoggerFactory.getLogger(PlacementGroup.class);

    private final PgId id;
    private final GroupEnvironment environment;
    private final Shard shard;
    private final ReplicaDevice device;
    private final Replica replica;
    private final ReplicaLocation location;
    private final Follower follower;

    private @Nullable JobBoard jobsSeen;

    private @Nullable PgConfig config;
    private long epoch;

    /** As in the view, which the replica needs before the context exists. */
    private boolean isFormat6;

    private @Nullable Primary primary;
    private final Proposals proposals;
    private final GroupContext context;
    private final Membership membership;
    private final ReplicaRemoval removal;
    private final Resignation resignation;
    private final LocalReads localReads;
    private final KeptReplica kept;
    private final RestoreReports restores;
    private final Takeover takeover;
    private final Joining joining;
    private final GroupMessages messages;

    private final ScrubRecord scrubRecord;

    /** Whether an open job has work for this group. */
    private boolean hasJob;

    private boolean isIdle;
    private final Runnable onActive;

    /**
     * @param promised the highest epoch that this process has promised for the group, if it had it
     *     on another device before; else 0
     * @param onActive runs when the group stops being {@linkplain #isIdle idle}
     * @throws io.ashlar.chunkstore.DeviceException if the group cannot be loaded from the device
     */
    public PlacementGroup(
            PgId id,
            GroupEnvironment environment,
            Shard shard,
            DevicePlacement placement,
            ChunkDevice holder,
            ControlState view,
            long promised,
            Runnable onActive) {
        this.epoch = promised;
        this.onActive = onActive;
        this.id = id;
        this.environment = environment;
        this.shard = shard;
        this.device = new ReplicaDevice(holder, shard);
        this.isFormat6 = view.versions().isFormat6();
        this.replica =
                new Replica(
                        id,
                        device,
                        shard,
                        environment.settings(),
                        environment.rules(),
                        new Recording(
                                this::keepsChanges, () -> isFormat6, environment.changeBudget()));
        this.proposals = new Proposals(id, environment, shard, replica, this::settleProposals);
        this.context =
                new GroupContext(
                        id,
                        environment,
                        shard,
                        replica,
                        proposals,
                        view,
                        this::leave,
                        this::markActive);
        this.follower = new Follower(context, this::epoch, this::mayAnswer);

        this.membership = new Membership(context);
        this.location = new ReplicaLocation(context, placement, device);
        this.removal = new ReplicaRemoval(context, follower, location);
        this.resignation = new Resignation(id, environment, replica);
        this.localReads = new LocalReads(context, follower);
        this.kept = new KeptReplica(context, environment.rules());
        this.restores = new RestoreReports(context);
        this.scrubRecord =
                new ScrubRecord(
                        id,
                        environment.scrub(),
                        environment.clock().nanos(),
                        environment.self().incarnation());
        this.takeover = new Takeover(context, proposals, kept, this::propose);
        this.joining = new Joining(context, follower, location, removal);
        this.messages =
                new GroupMessages(
                        this, context, follower, localReads, kept, proposals, location, removal);
    }

    public PgId id() {
        return id;
    }

    /** The device that holds the replica now. Thread-safe. */
    public ChunkDevice device() {
        return device.current();
    }

    /** Moves the replica to another local device. {@code done} is called exactly once. */
    public void moveTo(ChunkDevice target, Consumer<MoveOutcome> done) {
        assert shard.isCurrent();
        markActive();
        location.moveTo(target, resignation.isInProgress() ? null : config, done);
    }

    /** Ends a move as soon as that is safe. */
    public void cancelMove(String reason) {
        assert shard.isCurrent();
        location.cancelMove(reason);
    }

    @Nullable PgConfig config() {
        return config;
    }

    @Nullable Primary primary() {
        return primary;
    }

    public GroupStatus status() {
        Primary active = primary;
        GroupStatus.Role role;
        if (active != null) {
            role = active.role();
        } else if (follower.isLearner()) {
            role = GroupStatus.Role.LEARNER;
        } else if (config != null && config.isMember(environment.self())) {
            role = GroupStatus.Role.SECONDARY;
        } else if (kept.isKept(config)) {
            role = GroupStatus.Role.KEPT;
        } else {
            role = GroupStatus.Role.OUTSIDE;
        }
        return new GroupStatus(
                id,
                role,
                epoch,
                replica.lastSequence(),
                replica.committed(),
                active == null ? List.of() : active.catchUps().statuses());
    }

    /** Empty unless this process is the serving primary. */
    public Optional<ScrubStatus> scrubStatus() {
        Primary active = primary;
        return active == null || !active.isServing()
                ? Optional.empty()
                : Optional.of(active.scrub().status(environment.clock().nanos()));
    }

    /** The work on the group's stripes, while this process serves as its primary. */
    public Optional<Coding> coding() {
        Primary active = primary;
        return active == null || !active.isServing()
                ? Optional.empty()
                : Optional.of(active.coding());
    }

    /** The scrub pass that the oldest running scrub job requests of this group. */
    private ScrubRecord.@Nullable Order wantedScrub(ControlState state) {
        boolean awaitsTarget =
                state.placementGroups().get(id) instanceof PgConfig group
                        && group.lacksTarget()
                        && environment.rules().has(Rule.UPGRADE_SCRUBS_ALL);
        for (JobRecord job : state.jobs().all().values()) {
            if (job.kind() instanceof JobKind.Scrub(var volume, boolean deep)
                    && job.isRunning()
                    && job.left().contains(id)
                    && !(awaitsTarget && UpgradeScrub.is(job))) {
                return new ScrubRecord.Order(job.id(), volume, deep);
            }
        }
        return null;
    }

    /**
     * Resigns from the group, because the device has failed or rejected an entry. The process stops
     * acting as primary or secondary at once, so it serves no read and acknowledges no write that
     * it cannot store. It repeats its resignation until it is removed.
     */
    private void leave(String reason) {
        markActive();
        if (resignation.begin(reason, config)) {
            if (environment.rules().has(Rule.RESIGN_CLOSES)) {
                closePrimary();
            }
            follower.stop();
            location.cancelMove(reason);
            resignation.announce(config);
        }
    }

    /** Whether this process has resigned because its device failed, and writes to no other. */
    public boolean hasLostItsDevice() {
        return resignation.isInProgress() && device.failure().isPresent() && location.isQuiet();
    }

    /** The primary has resigned, so a takeover need not wait for the grace period. */
    void onResign(ProcessId from, GroupMessage.Resign resign) {
        PgConfig current = config;
        if (current != null
                && resign.epoch() == current.epoch()
                && current.isPrimary(from)
                && current.isMember(environment.self())
                && epoch <= current.epoch()
                && proposals.isEmpty()) {
            propose(new Change.Petition(), null);
        }
    }

    /**
     * Whether this process is the serving primary and holds a full lease; for the simulation's
     * invariant R2.
     */
    public boolean servesReads() {
        return primary != null && primary.isServing() && primary.hasLease();
    }

    /** The highest epoch that this process has promised. */
    public long epoch() {
        return epoch;
    }

    /** Whether the group's pool is deleted, and this node has no data of it left. */
    public boolean isDeleted() {
        return context.isPoolDeleted()
                && location.isSettled()
                && (removal.isDropped() || replica.device().failure().isPresent());
    }

    /**
     * Whether a replica may be missing, so that the change record is needed. A view that lags
     * behind the primary's messages cannot tell.
     */
    private boolean keepsChanges() {
        PgConfig current = config;
        Pool pool = context.view().pools().get(id.pool());
        return environment.rules().has(Rule.RECORD_CHANGES)
                && (current == null
                        || pool == null
                        || epoch > current.epoch()
                        || !current.isMember(environment.self())
                        || !current.isWhole(pool));
    }

    // ---- configuration

    public void onView(ControlState newer) {
        assert shard.isCurrent();
        markActive();
        ControlState former = context.view();
        context.onView(newer);
        if (!isFormat6 && newer.versions().isFormat6()) {
            onFormat6();
        }
        PgConfig next = newer.placementGroups().get(id);
        if (newer.jobs() != jobsSeen || (hasJob && !Objects.equals(next, config))) {
            jobsSeen = newer.jobs();
            hasJob = newer.jobs().open().anyMatch(job -> job.left().contains(id));
            scrubRecord.want(wantedScrub(newer));
        }
        if (next != null && !next.equals(config)) {
            boolean isFirst = config == null;
            boolean changed = config == null || next.epoch() > config.epoch();
            if (config != null
                    && config.isMember(environment.self())
                    && !next.isMember(environment.self())) {
                follower.stop(); // a former learner would still count as catching up
            }
            config = next;
            if (changed) {
                onConfig(next, isFirst);
            } else if (primary != null) {
                primary.onPlacement(next);
            }
        } else if (config != null && newer.isPoolDeleted(id.pool())) {
            close();
        }
        settleProposals();
        if (primary != null) {
            primary.onView(former);
        }
        messages.onView();
    }

    /** The answer to an earlier join request could bring a change record from before. */
    private void onFormat6() {
        isFormat6 = true;
        follower.learning().forgetJoins();
        replica.changes().onFormat6();
    }

    /**
     * Whether the pool has been split since this instance was created, which must then be closed.
     */
    public boolean isSplitIn(ControlState state) {
        return context.isSplitIn(state);
    }

    /** The pool's number of groups when this instance was created. */
    public int groupCount() {
        return context.groupCount();
    }

    /**
     * Closes this instance for a split. A move ends, on the device that the split has kept.
     *
     * @param split a state in which the pool {@linkplain #isSplitIn is split}
     */
    public void closeForSplit(ControlState split) {
        location.endMove(split.placementGroups().get(id));
        close();
    }

    /** Whether no write to another local device is in flight. */
    public boolean isQuiet() {
        return location.isQuiet();
    }

    /** Ends this process's role. Nothing more is written to the replica or answered from it. */
    private void close() {
        config = null;
        closePrimary();
        follower.stop();
        proposals.endAll();
        localReads.close();
    }

    private void onConfig(PgConfig next, boolean isFirst) {
        long formerSinceNanos = takeover.onConfig();
        boolean promisedMore = epoch > next.epoch();
        epoch = Math.max(epoch, next.epoch());
        location.onConfig(next);
        restores.onConfig(next, isFirst);
        if (resignation.isMisplaced(next)) {
            leave(
                    "the replica is on "
                            + replica.device().id()
                            + ", but the configuration names another device");
        }
        if (isFirst) {
            replica.device().failure().ifPresent(this::leave);
        }
        if (resignation.isInProgress() && environment.rules().has(Rule.RESIGN_CLOSES)) {
            closePrimary();
            resignation.announce(next);
            return;
        }
        if (!next.isPrimary(environment.self()) || promisedMore) {
            closePrimary();
            if (next.isMember(environment.self())) {
                follower.stopBefore(next.primaryEpoch());
            } else if (!follower.isLearner()) {
                follower.stop();
            } else {
                follower.stopBefore(next.primaryEpoch());
            }
            return;
        }
        follower.stop();
        if (primary != null && primary.primaryEpoch() == next.primaryEpoch()) {
            primary.onConfig(next);
            return;
        }
        closePrimary();
        LOG.debug(
                "{}: primary at epoch {} with members {}",
                id,
                next.epoch(),
                next.members().keySet());
        primary = new Primary(context, scrubRecord, next);
        primary.start(formerSinceNanos);
    }

    private void closePrimary() {
        if (primary != null) {
            Primary old = primary;
            primary = null;
            old.close();
        }
    }

    /** Applies the outcomes of this process's proposals that the view now includes. */
    private void settleProposals() {
        if (config != null && !proposals.isEmpty()) {
            proposals.settle(config, context.view().index());
            if (primary != null) {
                primary.resume();
            }
        }
    }

    private void propose(Change change, @Nullable ProcessId against) {
        proposals.propose(
                change,
                Objects.requireNonNull(config).epoch(),
                against,
                (context.mayCache() || !replica.isFsynced())
                        && environment.rules().has(Rule.SHRINK_FORCES),
                primary == null && kept.isAsLoaded());
    }

    // ---- timers

    /**
     * Whether the group has no work until an event, a device failure or an unresponsive member.
     * Ticks may skip it meanwhile.
     */
    public boolean isIdle() {
        return isIdle;
    }

    /** Ensures that the next tick processes this group. */
    private void markActive() {
        if (isIdle) {
            isIdle = false;
            onActive.run();
        }
    }

    /** Call it regularly, also while the group is idle. */
    public void limitChangeRecord() {
        if (config != null && environment.rules().has(Rule.RECORD_GIVES_WAY)) {
            replica.changes().limit();
        }
    }

    public void onTick() {
        assert shard.isCurrent();
        long now = environment.clock().nanos();
        localReads.onTick(now);
        location.onTick(config, removal.isDropped(), now);
        checkRole(now);
        PgConfig current = config;
        isIdle =
                current != null
                        && epoch == current.epoch()
                        && !hasJob
                        && location.isSettled()
                        && !resignation.isInProgress()
                        && proposals.isEmpty()
                        && (primary == null
                                ? current.isMember(environment.self()) && localReads.isIdle()
                                : primary.isIdle(now) && membership.isSettled(current));
    }

    private void checkRole(long now) {
        PgConfig current = config;
        if (current == null) {
            if (context.isPoolDeleted()) {
                removal.onTick(context.view(), now);
            }
            return;
        }
        proposals.onTick(now);
        kept.onTick(now);
        if (current.isMember(environment.self()) && !resignation.isInProgress()) {
            replica.updateChangeRecord();
        }
        if (!resignation.isInProgress()) {
            replica.device()
                    .failure()
                    .or(() -> primary == null ? Optional.empty() : primary.detectHungDevice(now))
                    .ifPresent(this::leave);
        }
        if (resignation.isInProgress()) {
            resignation.onTick(current, now);
            if (environment.rules().has(Rule.RESIGN_CLOSES)) {
                return;
            }
        }
        if (primary != null) {
            primary.onTick(now);
            Change change = null;
            if (proposals.isEmpty() && !restores.isReporting()) {
                change = membership.next(primary, now);
            } else if (proposals.awaitsFsync()) {
                change = membership.handOverIfHung(primary);
            }
            if (change != null) {
                propose(change, null);
            }
        } else if (current.isMember(environment.self()) && kept.isKept(current)) {
            // The primary lacks this member's promise, so it has served nothing and has no lease.
            restores.onKept(current);
            if (proposals.isEmpty() && !restores.isReporting()) {
                propose(new Change.Petition(), null);
            }
        } else if (current.isMember(environment.self())) {
            if (epoch == current.epoch()) {
                takeover.takeOverIfUnresponsive(current);
            }
        } else if (context.isRegistered(environment.self())) {
            boolean member = current.members().containsKey(environment.self().node());
            if (member
                    || (!environment.rules().has(Rule.RESTART_LAST) && takeover.isDown(current))) {
                takeover.claimPrimaryIfDown(current, now);
            } else if (environment.handOvers().isAt(ShutdownStage.LEAVING_GROUPS)) {
                // graceful shutdown is in progress
            } else if (kept.isKept(current)) {
                restores.onKept(current); // only an operator decides which side to keep
            } else if (current.targets().contains(environment.self().node())) {
                joining.join(current, now);
            } else {
                removal.onTick(context.view(), now);
            }
        }
    }

    // ---- messages

    /** Handles a message from another replica. */
    public void onMessage(ProcessId from, GroupMessage message) {
        assert shard.isCurrent();
        markActive();
        boolean isClosed =
                resignation.isInProgress() && environment.rules().has(Rule.RESIGN_CLOSES);
        // A primary whose view lacks the pool's deletion is ignored.
        if (isClosed || context.isPoolDeleted()) {
            return;
        }
        if (primary != null) {
            restores.onMessage(from, message);
        }
        messages.dispatch(from, message);
    }

    /**
     * Whether to serve this replica's blocks to a primary. A primary of a term before the promised
     * one is refused, because the data may be newer than its term. A node that is not a member in
     * its own view refuses too: it may have deleted its replica or have another disk, and would
     * present zeros as intact data.
     */
    private boolean mayAnswer(long messageEpoch) {
        PgConfig current = config;
        if (environment.rules().has(Rule.MEMBER_ANSWERS)
                && (current == null || !current.isMember(environment.self()))) {
            return false;
        }
        long since = current != null && epoch == current.epoch() ? current.primaryEpoch() : epoch;
        return messageEpoch >= since || !environment.rules().has(Rule.EPOCH_CHECK);
    }

    /**
     * The only check that rejects an older epoch. A newer epoch is promised, and ends the local
     * primary's term, because its members now follow another primary.
     *
     * <p>Within one term, this node's view may have a higher epoch than the primary's messages.
     * Those are still accepted unless a later term was promised, because they are not resent to a
     * learner.
     *
     * @param primaryEpoch the sender's term, or -1 if it does not matter
     */
    boolean acceptsEpoch(long messageEpoch, long primaryEpoch) {
        boolean isOfCurrentTerm =
                config != null && epoch == config.epoch() && primaryEpoch == config.primaryEpoch();
        if (messageEpoch < epoch && !isOfCurrentTerm && environment.rules().has(Rule.EPOCH_CHECK)) {
            environment.counters().stale.increment();
            return false;
        }
        if (messageEpoch > epoch) {
            epoch = messageEpoch;
            closePrimary();
        }
        return primary == null;
    }

    /**
     * Handles an owner's request for one primary term. The reply is empty if this process is not
     * the primary of that term, and cannot serve it as a secondary in the owner's site either.
     */
    public void onRequest(
            long primaryEpoch,
            PgRequest request,
            RequestOrigin origin,
            Consumer<Optional<PgReply>> answer) {
        assert shard.isCurrent();
        Primary active = primary;
        boolean meant =
                active != null
                        && (active.primaryEpoch() == primaryEpoch
                                || !environment.rules().has(Rule.REQUEST_LEAD));
        if (active == null && request instanceof PgRequest.Read read && context.spansSites()) {
            readLocally(read, answer);
        } else if (active == null || !meant) {
            answer.accept(Optional.empty());
        } else {
            active.requests().submit(request, origin, answer);
        }
    }

    /** Handles a read that another member has not answered in time. */
    public void onLateRead(
            long primaryEpoch,
            PgRequest.Read read,
            RequestOrigin origin,
            Consumer<Optional<PgReply>> answer) {
        if (primary != null) {
            onRequest(primaryEpoch, read, origin, answer);
        } else {
            localReads.keepLease();
            readLocally(read, answer);
        }
    }

    /**
     * Handles a read of an owner on this node or in its site. The reply is empty if the primary
     * must serve it: this process is not a secondary, or may lack the latest write.
     */
    public void readLocally(PgRequest.Read read, Consumer<Optional<PgReply>> answer) {
        assert shard.isCurrent();
        markActive();
        if (primary != null || resignation.isInProgress()) {
            answer.accept(Optional.empty());
        } else {
            localReads.read(read, answer);
        }
    }

    /** Whether a local read would be served now; for the simulation's invariants. */
    public boolean servesLocalReads() {
        return primary == null && !resignation.isInProgress() && localReads.mayRead();
    }

    /** A stream to a process was established. */
    public void onConnected(ProcessId peer) {
        markActive();
        if (primary != null) {
            primary.onConnected(peer);
        }
    }

    /** Checks the invariants of the group and of its roles, between two tasks of the shard. */
    public void checkInvariants() {
        Check.invariant(
                config == null || epoch >= config.epoch(),
                "%s: the promised epoch is below that of %s",
                id,
                config);
        replica.checkInvariants();
        follower.checkInvariants();
        if (primary != null) {
            Check.invariant(
                    config != null && config.primaryEpoch() == primary.primaryEpoch(),
                    "%s: its term is not that of %s",
                    id,
                    config);
            primary.checkInvariants();
        }
    }
}
