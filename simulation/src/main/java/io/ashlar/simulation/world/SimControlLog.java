package io.ashlar.simulation.world;

import io.ashlar.common.NodeId;
import io.ashlar.metadata.engine.LeaderContact;
import io.ashlar.metadata.failover.FailoverTimers;
import io.ashlar.metadata.hosts.HostCommand;
import io.ashlar.metadata.hosts.ViewPolicy;
import io.ashlar.metadata.model.Command;
import io.ashlar.metadata.model.Outcome;
import io.ashlar.metadata.rules.Result;
import io.ashlar.metadata.state.ControlState;
import io.soabase.recordbuilder.core.RecordBuilder;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A model of the Raft log: one list of commands, applied by the real state machine. It guarantees
 * only what Raft does: a command needs a leader and a majority, may commit long after its proposer
 * timed out, and each view lags independently. Once a voter has been {@linkplain #restore
 * restored}, an election can lose committed commands.
 */
public final class SimControlLog {
    /**
     * The log's delays and faults.
     *
     * @param commitNanosMin fastest commit
     * @param commitNanosMax slowest normal commit
     * @param lateChance how often a command takes up to {@code lateNanosMax} instead
     * @param lateNanosMax slowest commit
     * @param lostChance how often a command is dropped, with the outcome Unknown
     * @param viewLagNanosMax slowest normal update of a view
     * @param flaw the injected bug of the state machine
     */
    @RecordBuilder
    public record Settings(
            long commitNanosMin,
            long commitNanosMax,
            double lateChance,
            long lateNanosMax,
            double lostChance,
            long viewLagNanosMax,
            ControlFlaw flaw)
            implements SimControlLogSettingsBuilder.With {}

    private static final long RETRY_NANOS = 50 * SimWorld.MILLI;
    private static final long ELECTION_NANOS_MIN = 300 * SimWorld.MILLI;
    private static final long ELECTION_NANOS_MAX = 2 * SimWorld.SECOND;
    private static final long FAST_ELECTION_NANOS_MAX = 500 * SimWorld.MILLI;

    /** How long an isolated leader stays leader: the time that the real one takes to step down. */
    private static final long DEAF_LEAD_NANOS = 3 * SimWorld.SECOND;

    /** How long a partitioned leader can believe that it still leads. */
    private static final long FORMER_LEAD_NANOS = 4 * SimWorld.SECOND;

    /** How long a leader without a majority keeps its role. */
    private static final long STEP_DOWN_NANOS = 2 * SimWorld.SECOND;

    /** The longest time until a probe finds that a port is blocked. */
    private static final long PROBE_NANOS = 1_500 * SimWorld.MILLI;

    /** The time after which the leader reports a node as not following. */
    private static final long LOST_NANOS = 4 * SimWorld.SECOND;

    /** The maximum number of commands that a new view starts behind. */
    private static final int SNAPSHOT_EVERY = 60;

    /** The timeout after which a proposal's outcome is Unknown. */
    static final long PROPOSER_PATIENCE_NANOS = 5 * SimWorld.SECOND;

    /** A leader that has lost its majority without noticing; it has no newer entries. */
    private record FormerLeader(NodeId node, int position, long untilNanos) {}

    /** The Raft connections that one node opens to another. */
    private record RaftLink(NodeId from, NodeId to) {}

    private final SimWorld world;
    private final SimNetwork network;
    private final SimRandom random;
    private final Settings settings;
    private final List<ControlState> states = new ArrayList<>();
    private final List<Outcome> outcomes = new ArrayList<>();
    private final Map<NodeId, SimProcess> voters = new TreeMap<>();
    private final Map<NodeId, SimMetadata> views = new TreeMap<>();
    private final Map<NodeId, Long> lostSinceNanos = new TreeMap<>();
    private final Map<NodeId, Integer> nextPositions = new TreeMap<>();
    private final List<Consumer<ControlState>> observers = new ArrayList<>();
    private Consumer<Command> proposalObserver = _ -> {};

    /** The last position in each node's own copy of the log. */
    private final Map<NodeId, Integer> logEnds = new TreeMap<>();

    private final Map<RaftLink, Long> blockedSinceNanos = new HashMap<>();
    private long contactNanos;
    private boolean hasRestoredVoter;
    private boolean hasForked;
    private long term = 1;
    private @Nullable NodeId leader;
    private @Nullable FormerLeader former;

    /** The log position of the last quorum check for a read index. */
    private int confirmedPosition;

    private boolean electing;
    private int proposals;

    /** The position of the first state of the newest generation. */
    private int generationPosition;

    public SimControlLog(SimWorld world, SimNetwork network, Settings settings) {
        this(world, network, settings, ControlState.initial());
    }

    /** A log that begins with a recovered state. */
    public SimControlLog(
            SimWorld world, SimNetwork network, Settings settings, ControlState first) {
        this.world = world;
        this.network = network;
        this.random = world.random().split();
        this.settings = settings;
        states.add(first);
        outcomes.add(new Outcome.Applied(0, 0));
    }

    SimRandom random() {
        return random;
    }

    Settings settings() {
        return settings;
    }

    /** The newest state, which perhaps no node has seen yet. */
    public ControlState newest() {
        return states.getLast();
    }

    /** Registers an invariant check that sees every state when it commits. */
    public void observe(Consumer<ControlState> observer) {
        observers.add(observer);
    }

    /** Sets the observer of the commands that nodes propose. */
    public void observeProposals(Consumer<Command> observer) {
        proposalObserver = observer;
    }

    ControlState stateAt(int position) {
        return states.get(position);
    }

    Outcome outcomeAt(int position) {
        return outcomes.get(position);
    }

    /** The position of the newest state. */
    public int newestPosition() {
        return states.size() - 1;
    }

    /**
     * Creates a new process's client. Its view starts slightly before the node's last position, or
     * far before it, as after loading an old snapshot.
     */
    public SimMetadata client(SimProcess process) {
        NodeId node = process.id().node();
        SimMetadata former = views.get(node);
        int position = former == null ? 0 : former.position();
        int back = random.chance(0.2) ? random.nextInt(SNAPSHOT_EVERY) : random.nextInt(4);
        Integer demanded = nextPositions.remove(node);
        position = demanded == null ? Math.max(0, position - back) : demanded;
        SimMetadata client = new SimMetadata(this, process, Math.max(position, generationPosition));
        voters.put(node, process);
        views.put(node, client);
        client.follow();
        return client;
    }

    /** Makes the view of the node's next process start at this position. */
    public void beginNextViewAt(NodeId node, int position) {
        nextPositions.put(node, position);
    }

    /** The last position in a node's own copy of the log. */
    public int logEnd(NodeId node) {
        return logEnds.getOrDefault(node, newestPosition());
    }

    /** Resets a stopped node's copy of the log to an earlier {@link #logEnd}. */
    public void restore(NodeId node, int position) {
        hasRestoredVoter = true;
        logEnds.put(node, position);
        beginNextViewAt(node, position);
        if (node.equals(leader)) {
            leader = null;
        }
    }

    /** Blocks the Raft connections that one node opens to another. Its other traffic passes. */
    public void block(NodeId from, NodeId to) {
        world.trace("log: block %s -> %s", from, to);
        blockedSinceNanos.putIfAbsent(new RaftLink(from, to), world.nowNanos());
    }

    public void unblockAll() {
        blockedSinceNanos.clear();
    }

    /** Lets a node count as in touch for this long after its last contact, as the engine does. */
    public void stayInTouchFor(long nanos) {
        contactNanos = nanos;
    }

    long contactNanos() {
        return contactNanos;
    }

    private boolean connects(NodeId from, NodeId to) {
        return network.passesBothWays(from, to)
                && (blockedSinceNanos.isEmpty()
                        || !blockedSinceNanos.containsKey(new RaftLink(from, to)));
    }

    /** Whether committed commands were lost. Observers see no states from then on. */
    public boolean hasForked() {
        return hasForked;
    }

    /** Records that a node has fetched the leader's log. */
    void onCaughtUp(NodeId node) {
        logEnds.put(node, newestPosition());
    }

    /** Continues with a recovered state, while no process runs. Earlier proposals never commit. */
    public void beginGeneration(ControlState recovered) {
        generationPosition = states.size();
        add(recovered, new Outcome.Applied(recovered.index(), 0));
    }

    /** Applies a command immediately, as during bootstrap. */
    public Outcome applyNow(Command command) {
        append(command);
        return outcomes.getLast();
    }

    /** Like {@link #applyNow}, for a command that must succeed. */
    public Outcome.Applied applySurely(Command command) {
        return switch (applyNow(command)) {
            case Outcome.Applied applied -> applied;
            case Outcome other -> throw new IllegalStateException(command + ": " + other);
        };
    }

    /**
     * The leader that has a majority now, after an election if need be; null while there is none.
     */
    public @Nullable NodeId leader() {
        NodeId present = leader;
        if (present != null
                && hasMajority(present)
                && network.deafForNanos(present) < DEAF_LEAD_NANOS) {
            return present;
        }
        if (present != null) {
            former =
                    new FormerLeader(
                            present, newestPosition(), world.nowNanos() + FORMER_LEAD_NANOS);
        }
        leader = null;
        if (!electing) {
            electing = true;
            boolean isFast = timers().equals(Set.of(FailoverTimers.FAST));
            long nanosMax = isFast ? FAST_ELECTION_NANOS_MAX : ELECTION_NANOS_MAX;
            world.after(random.between(ELECTION_NANOS_MIN, nanosMax), this::elect);
        }
        return null;
    }

    /** The failover timers that the running processes use. */
    public Set<FailoverTimers> timers() {
        return views.entrySet().stream()
                .filter(view -> takesPart(view.getKey()))
                .map(view -> view.getValue().timers())
                .collect(Collectors.toSet());
    }

    private void elect() {
        electing = false;
        List<NodeId> candidates = new ArrayList<>();
        for (NodeId node : voters.keySet()) {
            if (hasMajority(node) && network.deafForNanos(node) == 0) {
                candidates.add(node);
            }
        }
        if (hasRestoredVoter) {
            candidates.removeIf(
                    node -> electorate(node).anyMatch(voter -> logEnd(voter) > logEnd(node)));
        }
        if (!candidates.isEmpty()) {
            NodeId elected = random.pick(candidates);
            leader = elected;
            term++;
            world.trace("log: %s leads", elected);
            if (hasRestoredVoter && logEnd(elected) < newestPosition()) {
                fork(logEnd(elected));
            }
        }
    }

    /** Loses the commands after a position. Views that have seen any of them stop permanently. */
    private void fork(int kept) {
        world.trace("log: the commands after %d are lost", stateAt(kept).index());
        hasForked = true;
        for (int position = kept + 1; position < states.size(); position++) {
            states.set(position, stateAt(kept));
            outcomes.set(position, new Outcome.Unknown("lost with a voter's log"));
        }
        logEnds.replaceAll((_, _) -> newestPosition());
        views.values().stream()
                .filter(view -> view.state().index() > newest().index())
                .forEach(SimMetadata::strand);
    }

    /** The running voters that a node reaches, itself included. */
    private Stream<NodeId> electorate(NodeId node) {
        return voters.keySet().stream().filter(voter -> takesPart(voter) && connects(node, voter));
    }

    private boolean takesPart(NodeId node) {
        SimProcess process = voters.get(node);
        return process != null && process.isRunning() && !isStranded(node);
    }

    private boolean isStranded(NodeId node) {
        return hasForked && views.get(node) instanceof SimMetadata view && view.isStranded();
    }

    private boolean hasMajority(NodeId node) {
        int reachable = 0;
        for (SimProcess voter : voters.values()) {
            NodeId other = voter.id().node();
            if (voter.isRunning() && !isStranded(other) && connects(node, other)) {
                reachable++;
            }
        }
        return takesPart(node) && reachable * 2 > voters.size();
    }

    /** Whether the node can talk to a leader that has a majority. */
    boolean isInTouch(NodeId node) {
        NodeId present = leader();
        return present != null && !isStranded(node) && connects(present, node);
    }

    LeaderContact contactOf(NodeId node) {
        NodeId present = leader();
        if (present != null && isInTouch(node)) {
            Long blocked = blockedSinceNanos.get(new RaftLink(node, present));
            return new LeaderContact(
                    node.equals(present),
                    0,
                    blocked == null || world.nowNanos() - blocked < PROBE_NANOS,
                    Optional.of(present));
        }
        FormerLeader last = former;
        boolean hasRole =
                last != null
                        && last.node.equals(node)
                        && world.nowNanos() < last.untilNanos - FORMER_LEAD_NANOS + STEP_DOWN_NANOS;
        return hasRole ? new LeaderContact(true, Long.MAX_VALUE, true) : LeaderContact.NO_LEADER;
    }

    /** Whether the node's requests reach a leader that has a majority. */
    boolean isHeard(NodeId node) {
        NodeId present = leader();
        return isInTouch(node)
                && present != null
                && connects(node, present)
                && (present.equals(node) || network.deafForNanos(present) == 0);
    }

    /**
     * The read index for a read that starts now, after a quorum check; -1 if no leader can confirm
     * one.
     */
    int readPosition(NodeId node) {
        if (isHeard(node)) {
            confirmedPosition = newestPosition();
            return confirmedPosition;
        }
        FormerLeader last = former;
        if (settings.flaw != ControlFlaw.UNCONFIRMED_READS
                || last == null
                || last.position > confirmedPosition
                || world.nowNanos() >= last.untilNanos
                || !network.passesBothWays(node, last.node)) {
            return -1;
        }
        return last.position;
    }

    /** Whether the leader considers a node to be following. */
    boolean isFollowing(NodeId node) {
        SimProcess process = voters.get(node);
        if (process != null && process.isRunning() && isInTouch(node)) {
            lostSinceNanos.remove(node);
            return true;
        }
        long now = world.nowNanos();
        return now - lostSinceNanos.computeIfAbsent(node, _ -> now) < LOST_NANOS;
    }

    List<NodeId> voters() {
        return List.copyOf(voters.keySet());
    }

    /** Transfers leadership to this node. */
    public void handOver(NodeId to) {
        if (hasMajority(to)) {
            leader = to;
            term++;
            onCaughtUp(to);
        }
    }

    /** Whether any proposal can still commit. */
    public boolean hasProposals() {
        return proposals > 0;
    }

    /** Accepts a proposal; it commits at most once, possibly never. */
    void propose(SimProcess proposer, Command command, Consumer<Integer> applied) {
        long delay = random.skewed(settings.commitNanosMin, settings.commitNanosMax);
        if (random.chance(settings.lateChance)) {
            delay = random.skewed(settings.commitNanosMax, settings.lateNanosMax);
        }
        boolean lost = random.chance(settings.lostChance);
        proposalObserver.accept(command);
        world.trace("log: %s proposes %s%s", proposer, command, lost ? " (to be lost)" : "");
        if (!lost) {
            proposals++;
            int generation = generationPosition;
            world.after(
                    delay,
                    () -> tryCommit(proposer, command, applied, generation, world.nowNanos()));
        }
    }

    private void tryCommit(
            SimProcess proposer,
            Command command,
            Consumer<Integer> applied,
            int generation,
            long sinceNanos) {
        if (generation != generationPosition) {
            proposals--;
            return;
        }
        if (isHeard(proposer.id().node())) {
            proposals--;
            append(command);
            applied.accept(newestPosition());
            return;
        }
        // Without a majority it waits. It may still commit after its proposer has timed out.
        boolean hopeless = world.nowNanos() - sinceNanos > PROPOSER_PATIENCE_NANOS;
        if (!hopeless || random.chance(0.95)) {
            world.after(
                    RETRY_NANOS,
                    () -> tryCommit(proposer, command, applied, generation, sinceNanos));
        } else {
            proposals--;
        }
    }

    private void append(Command command) {
        ControlState before = states.getLast();
        Result result = settings.flaw.applyAny(before, before.index() + 1, command);
        world.trace("log: %d %s -> %s", result.state().index(), command, result.outcome());
        add(result.state().inTerm(term, states::size), result.outcome());
    }

    private void add(ControlState state, Outcome outcome) {
        states.add(state);
        outcomes.add(outcome);
        NodeId present = leader;
        // A command that is applied immediately needs no leader, and then reaches every log.
        (present != null && hasMajority(present) ? electorate(present) : voters.keySet().stream())
                .forEach(this::onCaughtUp);
        if (!hasForked) {
            observers.forEach(observer -> observer.accept(state));
        }
        for (SimMetadata view : views.values()) {
            view.follow();
        }
    }

    /** A change with {@code --assume-detached}, for workloads whose hosts cache nothing. */
    public Command assumingDetached(Command change) {
        return newest().versions().isFormat6()
                ? new HostCommand.WithViewPolicy(ViewPolicy.ASSUME_DETACHED, change)
                : change;
    }
}
