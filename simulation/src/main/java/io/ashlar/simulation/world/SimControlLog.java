package io.ashlar.simulation.world;

import io.ashlar.common.NodeId;
import io.ashlar.metadata.command.Command;
import io.ashlar.metadata.command.ControlStateMachine;
import io.ashlar.metadata.command.Outcome;
import io.ashlar.metadata.state.ControlState;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The cluster's control log: one list of commands that the real state machine applies. What it
 * promises is what Raft promises, no more: a command needs a leader and a majority, may be applied
 * long after its proposer gave up, and views lag, each by its own time.
 */
public final class SimControlLog {
    /**
     * How unpleasant the log is.
     *
     * @param commitNanosMin fastest commit
     * @param commitNanosMax slowest usual commit
     * @param lateChance how often a command takes up to {@code lateNanosMax} instead
     * @param lateNanosMax slowest commit
     * @param lostChance how often a command is never applied, and its proposer told Unknown
     * @param viewLagNanosMax slowest usual step of a view
     * @param flaw which rule of the state machine is broken
     */
    public record Settings(
            long commitNanosMin,
            long commitNanosMax,
            double lateChance,
            long lateNanosMax,
            double lostChance,
            long viewLagNanosMax,
            ControlFlaw flaw) {
        /** The same with a rule broken. */
        public Settings with(ControlFlaw other) {
            return new Settings(
                    commitNanosMin,
                    commitNanosMax,
                    lateChance,
                    lateNanosMax,
                    lostChance,
                    viewLagNanosMax,
                    other);
        }
    }

    private static final long RETRY_NANOS = 50 * SimWorld.MILLI;
    private static final long ELECTION_NANOS_MIN = 300 * SimWorld.MILLI;
    private static final long ELECTION_NANOS_MAX = 2 * SimWorld.SECOND;

    /** How long a leader that hears nobody stays: what its real loop takes to hand over. */
    private static final long DEAF_LEAD_NANOS = 3 * SimWorld.SECOND;

    /** For how long a leader that is cut off takes itself for one, at most. */
    private static final long FORMER_LEAD_NANOS = 4 * SimWorld.SECOND;

    /** After so long a leader takes note that a node does not follow any more. */
    private static final long LOST_NANOS = 4 * SimWorld.SECOND;

    /** How far behind a view may begin, in commands. */
    private static final int SNAPSHOT_EVERY = 60;

    /** How long a proposer waits before it is told Unknown. */
    static final long PROPOSER_PATIENCE_NANOS = 5 * SimWorld.SECOND;

    /** A leader that has lost its majority and does not know it; it has no newer entries. */
    private record FormerLeader(NodeId node, int position, long untilNanos) {}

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
    private @Nullable NodeId leader;
    private @Nullable FormerLeader former;

    /** Up to where a majority has stood by a leader that was asked for a read index. */
    private int confirmedPosition;

    private boolean electing;
    private int proposals;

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

    /** Tells of every new state at the instant of its commit: for invariants. */
    public void observe(Consumer<ControlState> observer) {
        observers.add(observer);
    }

    ControlState stateAt(int position) {
        return states.get(position);
    }

    Outcome outcomeAt(int position) {
        return outcomes.get(position);
    }

    /** How many states there have been, less one. */
    public int newestPosition() {
        return states.size() - 1;
    }

    /**
     * The client of a new process. Its view begins a little before where the node's last stood, or
     * far before, as with a snapshot that is old.
     */
    public SimMetadata client(SimProcess process) {
        NodeId node = process.id().node();
        SimMetadata former = views.get(node);
        int position = former == null ? 0 : former.position();
        int back = random.chance(0.2) ? random.nextInt(SNAPSHOT_EVERY) : random.nextInt(4);
        Integer demanded = nextPositions.remove(node);
        position = demanded == null ? Math.max(0, position - back) : demanded;
        SimMetadata client = new SimMetadata(this, process, position);
        voters.put(node, process);
        views.put(node, client);
        client.follow();
        return client;
    }

    /** The view of the node's next process begins there, however far back that is. */
    public void beginNextViewAt(NodeId node, int position) {
        nextPositions.put(node, position);
    }

    /** Applies a command at once, as the founder of a cluster does before anything runs. */
    public Outcome applyNow(Command command) {
        append(command);
        return outcomes.getLast();
    }

    /** The same of a command that cannot be refused. */
    public Outcome.Applied applySurely(Command command) {
        return switch (applyNow(command)) {
            case Outcome.Applied applied -> applied;
            case Outcome other -> throw new IllegalStateException(command + ": " + other);
        };
    }

    /**
     * The leader that has a majority now, after an election if need be; null while there is none.
     */
    @Nullable NodeId leader() {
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
            world.after(random.between(ELECTION_NANOS_MIN, ELECTION_NANOS_MAX), this::elect);
        }
        return null;
    }

    private void elect() {
        electing = false;
        List<NodeId> candidates = new ArrayList<>();
        for (NodeId node : voters.keySet()) {
            if (hasMajority(node) && network.deafForNanos(node) == 0) {
                candidates.add(node);
            }
        }
        if (!candidates.isEmpty()) {
            leader = random.pick(candidates);
            world.trace("log: %s leads", leader);
        }
    }

    private boolean hasMajority(NodeId node) {
        int reachable = 0;
        for (SimProcess voter : voters.values()) {
            if (voter.isRunning() && network.passesBothWays(node, voter.id().node())) {
                reachable++;
            }
        }
        SimProcess self = voters.get(node);
        return self != null && self.isRunning() && reachable * 2 > voters.size();
    }

    /** Whether the node can talk to a leader that has a majority. */
    boolean isInTouch(NodeId node) {
        NodeId present = leader();
        return present != null && network.passesBothWays(node, present);
    }

    /** Whether what the node asks reaches a leader that has a majority. */
    boolean isHeard(NodeId node) {
        NodeId present = leader();
        return isInTouch(node)
                && present != null
                && (present.equals(node) || network.deafForNanos(present) == 0);
    }

    /**
     * Where a node's view must stand for a read that begins now; -1 while nobody can tell. A
     * majority stands by the leader that tells, after it was asked.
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

    /** What the leader knows of a node that cannot talk to it. */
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

    /** The lead goes to this node, as an operator may ask. */
    public void handOver(NodeId to) {
        if (hasMajority(to)) {
            leader = to;
        }
    }

    /** Whether some command may still be applied, whoever proposed it. */
    public boolean hasProposals() {
        return proposals > 0;
    }

    /** Takes a proposal; it is applied at most once, at some time or never. */
    void propose(SimProcess proposer, Command command, Consumer<Integer> applied) {
        long delay = random.skewed(settings.commitNanosMin, settings.commitNanosMax);
        if (random.chance(settings.lateChance)) {
            delay = random.skewed(settings.commitNanosMax, settings.lateNanosMax);
        }
        boolean lost = random.chance(settings.lostChance);
        world.trace("log: %s proposes %s%s", proposer, command, lost ? " (to be lost)" : "");
        if (!lost) {
            proposals++;
            world.after(delay, () -> tryCommit(proposer, command, applied, world.nowNanos()));
        }
    }

    private void tryCommit(
            SimProcess proposer, Command command, Consumer<Integer> applied, long sinceNanos) {
        if (isHeard(proposer.id().node())) {
            proposals--;
            append(command);
            applied.accept(newestPosition());
            return;
        }
        // Without a majority it waits. A proposer that gave up may still be surprised later.
        boolean hopeless = world.nowNanos() - sinceNanos > PROPOSER_PATIENCE_NANOS;
        if (!hopeless || random.chance(0.95)) {
            world.after(RETRY_NANOS, () -> tryCommit(proposer, command, applied, sinceNanos));
        } else {
            proposals--;
        }
    }

    private void append(Command command) {
        ControlState before = states.getLast();
        ControlStateMachine.Result result =
                settings.flaw.apply(before, before.index() + 1, command);
        states.add(result.state());
        outcomes.add(result.outcome());
        world.trace("log: %d %s -> %s", result.state().index(), command, result.outcome());
        for (Consumer<ControlState> observer : observers) {
            observer.accept(result.state());
        }
        for (SimMetadata view : views.values()) {
            view.follow();
        }
    }
}
