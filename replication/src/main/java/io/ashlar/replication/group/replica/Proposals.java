package io.ashlar.replication.group.replica;

import io.ashlar.common.PgId;
import io.ashlar.common.ProcessId;
import io.ashlar.common.Shard;
import io.ashlar.metadata.command.Command;
import io.ashlar.metadata.command.Command.ReconfigureGroup.Change;
import io.ashlar.metadata.command.Outcome;
import io.ashlar.metadata.state.Member;
import io.ashlar.metadata.state.PgConfig;
import io.ashlar.replication.group.shared.GroupEnvironment;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Changes of a group's configuration that this process asked for, until its view shows the outcome
 * (docs/protocol.md, "Configurations"). Owned by the group's shard.
 */
public final class Proposals {
    private static final Logger LOG = LoggerFactory.getLogger(Proposals.class);

    private static final class Proposal {
        final Change change;
        final long expectedEpoch;

        /**
         * The primary against which it is, if it is a petition; no beacon of it is answered
         * meanwhile.
         */
        final @Nullable ProcessId against;

        /** Set once it was rejected: the index at which that is certain. */
        long rejectedAt = Long.MAX_VALUE;

        long submittedNanos;
        boolean inFlight;

        Proposal(Change change, long expectedEpoch, @Nullable ProcessId against) {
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
     * @param onOutcome called when an outcome has arrived, so that {@link #settle} is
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

    /** Whether the lead may have been given away already. */
    boolean handsOver() {
        for (Proposal proposal : open) {
            if (proposal.change instanceof Change.HandOver) {
                return true;
            }
        }
        return false;
    }

    /** Learners that may be members already. */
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

    /** Whether this process may be the only member already. */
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
     * Asks for a change.
     *
     * @param force whether the log may hold what is not on stable storage; if this process may be
     *     alone after the change, all of it is first. From here on everything else is at once
     */
    public void propose(Change change, long epoch, @Nullable ProcessId against, boolean force) {
        Proposal proposal = new Proposal(change, epoch, against);
        open.add(proposal);
        LOG.debug("{}: at epoch {} asks to {}", pg, epoch, describe(change));
        if (force && mayLeaveAlone(change)) {
            proposal.inFlight = true;
            replica.force(stored -> {
                proposal.inFlight = false;
                if (!stored) {
                    proposal.rejectedAt = 0; // it was never asked for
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
            case Change.Remove(var nodes) -> "take out " + nodes;
            case Change.Add(Member member, _) -> "take in " + member.process();
            case Change.HandOver(var to) -> "hand over to " + to;
            case Change.Petition() -> "lead, since the primary is silent";
            case Change.Lead() -> "lead again, after a restart";
            case Change.LeadAlone() -> "lead again with what it has, since the others stay away";
        };
    }

    private void submit(Proposal proposal) {
        proposal.inFlight = true;
        proposal.submittedNanos = environment.clock().nanos();
        environment
                .metadata()
                .submit(
                        new Command.ReconfigureGroup(
                                pg, proposal.expectedEpoch, environment.self(), proposal.change),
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
     * Forgets proposals whose outcome the group's view shows: the epoch has moved on, or the view
     * has reached the index of the rejection. One of unknown outcome stays, and is asked again; it
     * may still be applied. The engine applies each command at most once, so a rejection is final
     * for it.
     */
    public void settle(PgConfig current, long viewIndex) {
        for (Proposal proposal : List.copyOf(open)) {
            if (current.epoch() > proposal.expectedEpoch || viewIndex >= proposal.rejectedAt) {
                end(proposal);
            }
        }
    }

    /** The group is no more: whatever was asked for it has no effect any more. */
    public void endAll() {
        List.copyOf(open).forEach(this::end);
    }

    /** Other groups are held up no longer: by a lease that is withheld, or a turn that is taken. */
    private void end(Proposal proposal) {
        open.remove(proposal);
        if (proposal.against != null) {
            environment.leases().petitionDecided(proposal.against);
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
