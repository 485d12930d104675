package io.ashlar.replication.group.replica;

import io.ashlar.chunkstore.LogEntry;
import io.ashlar.common.PgId;
import io.ashlar.common.ProcessId;
import io.ashlar.common.Shard;
import io.ashlar.metadata.cluster.ClusterCommand;
import io.ashlar.metadata.cluster.ClusterCommand.DemotePrimary;
import io.ashlar.metadata.cluster.ClusterCommand.ReconfigureGroup.Change;
import io.ashlar.metadata.cluster.Member;
import io.ashlar.metadata.cluster.PgConfig;
import io.ashlar.metadata.model.Command;
import io.ashlar.metadata.model.Outcome;
import io.ashlar.replication.group.shared.GroupEnvironment;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The configuration changes that this process has proposed for a group, tracked until its view
 * includes the outcome (docs/dev/protocol.md, "Configurations"). Owned by the group's shard.
 */
public final class Proposals {
    private static final Logger LOG = LoggerFactory.getLogger(Proposals.class);

    private static final class Proposal {
        final Change change;
        final Command command;
        final long expectedEpoch;

        /**
         * For a takeover request, the primary to be replaced. Its heartbeats are not answered
         * meanwhile.
         */
        final @Nullable ProcessId against;

        /** The log index of the rejection, once rejected. */
        long rejectedAt = Long.MAX_VALUE;

        long submittedNanos;
        boolean inFlight;

        /** Whether it is not yet submitted, because the log is being fsynced. */
        boolean awaitsFsync;

        Proposal(Change change, Command command, long expectedEpoch, @Nullable ProcessId against) {
            this.command = command;
            this.change = change;
            this.expectedEpoch = expectedEpoch;
            this.against = against;
        }
    }

    private final PgId pg;
    private final GroupEnvironment environment;
    private final Shard shard;
    private final Replica replica;
    private final Runnable onOutcome;
    private final List<Proposal> open = new ArrayList<>();

    /**
     * @param onOutcome called when an outcome arrives; must call {@link #settle}
     */
    public Proposals(
            PgId pg,
            GroupEnvironment environment,
            Shard shard,
            Replica replica,
            Runnable onOutcome) {
        this.pg = pg;
        this.environment = environment;
        this.shard = shard;
        this.replica = replica;
        this.onOutcome = onOutcome;
    }

    public boolean isEmpty() {
        return open.isEmpty();
    }

    /** Whether the only open proposal waits for the local device, and so may never be submitted. */
    public boolean awaitsFsync() {
        return open.size() == 1 && open.getFirst().awaitsFsync;
    }

    /** Whether the end of the log may already be a restart point, so that it must not grow. */
    public boolean resumes() {
        for (Proposal proposal : open) {
            if (proposal.command instanceof ClusterCommand.ResumeGroup
                    || (proposal.command instanceof DemotePrimary demotion
                            && demotion.restartPoint().isPresent())) {
                return true;
            }
        }
        return false;
    }

    /** Whether a hand-over may already have taken effect. */
    boolean handsOver() {
        for (Proposal proposal : open) {
            if (proposal.change instanceof Change.HandOver) {
                return true;
            }
        }
        return false;
    }

    /** Returns the learners that may already be members. */
    List<ProcessId> added() {
        if (open.isEmpty()) {
            return List.of();
        }
        List<ProcessId> added = new ArrayList<>(1);
        for (Proposal proposal : open) {
            if (proposal.change instanceof Change.Add(Member member, _)) {
                added.add(member.process());
            }
        }
        return added;
    }

    /** Whether this process may already be the only member. */
    boolean mayBeAlone() {
        for (Proposal proposal : open) {
            if (mayLeaveAlone(proposal.change)) {
                return true;
            }
        }
        return false;
    }

    private static boolean mayLeaveAlone(Change change) {
        return switch (change) {
            case Change.Remove _, Change.Petition _, Change.Lead _, Change.LeadAlone _ -> true;
            case Change.Add _, Change.HandOver _ -> false;
        };
    }

    /**
     * Proposes a change.
     *
     * @param force whether the log may contain entries that are not fsynced. If the change may
     *     leave this process as the only member, they are fsynced first, and later writes are
     *     fsynced individually
     * @param resumes whether the change makes the end of the log a restart point
     */
    public void propose(
            Change change,
            long epoch,
            @Nullable ProcessId against,
            boolean force,
            boolean resumes) {
        var command = new ClusterCommand.ReconfigureGroup(pg, epoch, environment.self(), change);

        Proposal proposal =
                new Proposal(
                        change,
                        resumes
                                ? new ClusterCommand.ResumeGroup(
                                        command, lastEpoch(), replica.lastSequence())
                                : command,
                        epoch,
                        against);
        begin(proposal, force && mayLeaveAlone(change));
    }

    /**
     * Proposes a takeover after which the primary is a secondary.
     *
     * @param resumes whether it makes the end of the log a restart point
     */
    public void proposeDemotion(long epoch, ProcessId primary, boolean resumes) {
        var end = new DemotePrimary.LogEnd(lastEpoch(), replica.lastSequence());
        var command =
                new DemotePrimary(
                        pg,
                        epoch,
                        environment.self(),
                        resumes ? Optional.of(end) : Optional.empty());
        begin(new Proposal(new Change.Petition(), command, epoch, primary), false);
    }

    private long lastEpoch() {
        LogEntry last = replica.newest();
        return last == null ? 0 : last.epoch();
    }

    private void begin(Proposal proposal, boolean fsyncsFirst) {
        open.add(proposal);
        LOG.debug(
                "{}: at epoch {} proposes to {}",
                pg,
                proposal.expectedEpoch,
                describe(proposal.change));
        if (fsyncsFirst) {
            proposal.inFlight = true;
            proposal.awaitsFsync = true;
            replica.fsync(stored -> {
                proposal.awaitsFsync = false;
                proposal.inFlight = false;
                if (!stored) {
                    proposal.rejectedAt = 0; // never submitted
                    onOutcome.run();
                } else if (open.contains(proposal)) {
                    submit(proposal);
                }
            });
        } else {
            submit(proposal);
        }
    }

    private static String describe(Change change) {
        return switch (change) {
            case Change.Remove(var nodes) -> "remove " + nodes;
            case Change.Add(Member member, _) -> "add " + member.process();
            case Change.HandOver(var to) -> "hand over to " + to;
            case Change.Petition() -> "take over from an unresponsive primary";
            case Change.Lead() -> "become primary again after a restart";
            case Change.LeadAlone() ->
                    "become primary alone, since the other members have not returned";
        };
    }

    private void submit(Proposal proposal) {
        proposal.inFlight = true;
        proposal.submittedNanos = environment.clock().nanos();
        environment
                .metadata()
                .submit(
                        proposal.command,
                        shard,
                        outcome -> {
                            proposal.inFlight = false;
                            switch (outcome) {
                                case Outcome.Applied _ -> {}
                                case Outcome.Rejected(long index, var reason, String message) -> {
                                    LOG.debug(
                                            "{}: to {} was rejected ({}): {}",
                                            pg,
                                            describe(proposal.change),
                                            reason,
                                            message);
                                    proposal.rejectedAt = Math.min(proposal.rejectedAt, index);
                                }
                                case Outcome.Unknown _ -> {}
                            }
                            onOutcome.run();
                        });
    }

    /**
     * Drops proposals whose outcome is in the group's view: the epoch has advanced, or the view has
     * reached the index of the rejection. A proposal with an unknown outcome may still be applied,
     * so it is kept and resubmitted. The engine applies each command at most once, so a rejection
     * is final.
     */
    public void settle(PgConfig current, long viewIndex) {
        for (Proposal proposal : List.copyOf(open)) {
            if (current.epoch() > proposal.expectedEpoch || viewIndex >= proposal.rejectedAt) {
                end(proposal);
            }
        }
    }

    /** Drops all proposals, since the group has been deleted. */
    public void endAll() {
        List.copyOf(open).forEach(this::end);
    }

    /**
     * Releases what the proposal blocked for other groups: withheld heartbeat replies, or a
     * hand-over slot.
     */
    private void end(Proposal proposal) {
        open.remove(proposal);
        if (proposal.against != null) {
            environment.leases().takeoverDecided(proposal.against);
        }
        if (proposal.change instanceof Change.HandOver) {
            environment.handOvers().end();
        }
    }

    public void onTick(long nowNanos) {
        for (Proposal proposal : List.copyOf(open)) {
            if (!proposal.inFlight
                    && proposal.rejectedAt == Long.MAX_VALUE
                    && nowNanos - proposal.submittedNanos
                            > 2 * environment.settings().resendNanos()) {
                submit(proposal);
            }
        }
    }
}
