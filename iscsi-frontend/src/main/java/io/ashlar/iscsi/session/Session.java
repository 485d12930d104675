package io.ashlar.iscsi.session;

import io.ashlar.common.Shard;
import io.ashlar.common.queue.FanOut;
import io.ashlar.iscsi.login.LoginIdentity;
import io.ashlar.iscsi.login.SessionParameters;
import io.ashlar.iscsi.pdu.AsyncMessagePdu;
import io.ashlar.iscsi.pdu.Bhs;
import io.ashlar.iscsi.pdu.LoginStatus;
import io.ashlar.iscsi.pdu.ScsiCommandPdu;
import io.ashlar.iscsi.rules.SessionRules;
import io.ashlar.iscsi.rules.SessionRules.Rule;
import io.ashlar.iscsi.scsi.ScsiNexus;
import io.ashlar.volume.Association;
import io.ashlar.volume.AssociationEvent;
import io.ashlar.volume.AssociationId;
import io.ashlar.volume.memory.MemoryBudget;
import io.netty.util.collection.IntObjectHashMap;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * State shared by the connections of a session (RFC 7143 section 4.2.1): the command window, the
 * tasks and their order, and the I_T nexus. It ends with its last connection, since
 * DefaultTime2Retain is 0. A discovery session has neither association nor logical units and serves
 * text and logout only. Owned by one shard, which serves all its connections (ADR 13).
 */
final class Session {
    private static final int DISCOVERY_TSIH = 1;

    private final TargetContext target;
    private final LoginIdentity identity;
    private final SessionParameters parameters;
    private final Shard shard;
    private final CommandWindow window;
    private final MemoryBudget.Share memory;
    private final TaskOrder order = new TaskOrder(this::start);
    private final IntObjectHashMap<Task> tasks = new IntObjectHashMap<>();

    /** Operations that continue after their status was sent; they are no longer tasks. */
    private final Set<Task> background = new HashSet<>(0);

    private final List<Connection> connections = new ArrayList<>(1);
    private @Nullable ScsiNexus nexus;
    private @Nullable Association association;
    private int tsih;
    private int immediateCount;
    private int transferTag;

    /** Closed connections whose commands may still take effect. */
    private int fencing;

    private final List<Runnable> awaitingFences = new ArrayList<>(0);
    private final List<Runnable> awaitingIdle = new ArrayList<>(0);
    private boolean ended;

    /** Whether its host has asked for its end, of its own accord. */
    private boolean isLoggedOut;

    /**
     * @param parameters as negotiated by the leading connection
     */
    Session(
            TargetContext target,
            LoginIdentity identity,
            SessionParameters parameters,
            int firstCmdSn,
            Shard shard) {
        this.target = target;
        this.identity = identity;
        this.parameters = parameters;
        this.shard = shard;
        this.window =
                new CommandWindow(
                        target.limits().commandWindow(),
                        firstCmdSn,
                        target.rules(),
                        target.budget()::isContended);
        this.memory = target.budget().share();
    }

    // ---- connections

    /**
     * Starts the session with its leading connection, replacing any earlier session of the
     * initiator port.
     *
     * @param answer called once: with success when commands are accepted, or with the reason for
     *     the failure
     */
    void begin(Connection leading, Consumer<LoginStatus> answer) {
        connections.add(leading);
        if (identity.discovery()) {
            if (target.sessions().enterDiscovery()) {
                tsih = DISCOVERY_TSIH;
                answer.accept(LoginStatus.SUCCESS);
            } else {
                answer.accept(LoginStatus.OUT_OF_RESOURCES);
            }
            return;
        }
        tsih = target.sessions().enter(this);
        if (tsih == 0) {
            answer.accept(LoginStatus.OUT_OF_RESOURCES);
            return;
        }
        AssociationId id =
                new AssociationId(
                        identity.initiatorName(),
                        target.rules().has(Rule.REINSTATEMENT)
                                ? identity.initiatorPort()
                                : identity.initiatorPort() + "#" + tsih,
                        target.volumes().localNode());
        target.volumes()
                .associate(
                        id, this::onEvent, shard, established -> onAssociated(established, answer));
    }

    private void onAssociated(Association established, Consumer<LoginStatus> answer) {
        if (ended) {
            established.close(() -> {});
            return;
        }
        association = established;
        nexus = newNexus();
        connections.forEach(each -> each.open(established));
        answer.accept(LoginStatus.SUCCESS);
    }

    /**
     * Adds a connection. One with the CID of an existing connection replaces it (connection
     * reinstatement, section 6.3.4), and its login completes when the old connection's commands can
     * no longer take effect.
     *
     * @param answer called once: with success when commands are accepted, or with the reason for
     *     the failure
     */
    void add(Connection further, Consumer<LoginStatus> answer) {
        Association open = association;
        if (ended || open == null) {
            answer.accept(LoginStatus.SESSION_DOES_NOT_EXIST);
            return;
        }
        Connection former = connection(further.cid());
        if (former == null && connections.size() >= parameters.maxConnections()) {
            answer.accept(LoginStatus.TOO_MANY_CONNECTIONS);
            return;
        }
        connections.add(further);
        if (former != null) {
            former.lifecycle().drop("connection is replaced by a new login with its CID");
        }
        whenFenced(() -> {
            if (!further.isEnded()) {
                further.open(open);
                answer.accept(LoginStatus.SUCCESS);
            }
        });
    }

    /** The connection of that CID; null if there is none. */
    @Nullable Connection connection(int cid) {
        for (Connection each : connections) {
            if (each.cid() == cid) {
                return each;
            }
        }
        return null;
    }

    /** Whether this is its only connection. */
    boolean isLast(Connection connection) {
        return connections.size() == 1 && connections.contains(connection);
    }

    /**
     * Removes a closed connection and aborts its tasks; ends the session if it was the last one.
     * The other connections start no command until the aborted ones are fenced, because a new
     * command may be a retry of one of them.
     *
     * @param done runs when none of its commands can take effect any more
     */
    void leave(Connection connection, Runnable done) {
        if (!connections.remove(connection)) {
            done.run();
            return;
        }
        if (connections.isEmpty()) {
            end(done);
            return;
        }
        boolean isFenced = target.rules().has(Rule.CONNECTION_FENCE);
        if (isFenced) {
            order.hold();
            fencing++;
        }
        abandonAll(task -> task.connection() == connection);
        connection.close(isFenced ? this::onFenced : () -> {});
        whenFenced(done);
        if (connections.size() == 1) {
            window.stopWaiting();
        }
    }

    /** Abandons the matching tasks and background operations. */
    private void abandonAll(Predicate<Task> isMeant) {
        allWork().stream().filter(isMeant).forEach(Task::abandon);
    }

    private void onFenced() {
        fencing--;
        if (fencing == 0) {
            List<Runnable> all = List.copyOf(awaitingFences);
            awaitingFences.clear();
            order.release();
            all.forEach(Runnable::run);
        }
    }

    /** Runs the action when no command of a closed connection can take effect any more. */
    private void whenFenced(Runnable then) {
        if (fencing == 0) {
            then.run();
        } else {
            awaitingFences.add(then);
        }
    }

    /**
     * Runs the action when the end of tasks may be reported on this connection: closed connections
     * are fenced, and the initiator has acknowledged all statuses sent on the others (response
     * fence, section 4.2.2.4). Runs immediately if there is one connection.
     */
    void afterResponseFence(Connection by, Runnable then) {
        if (!target.rules().has(Rule.RESPONSE_FENCE)) {
            whenFenced(then);
            return;
        }
        whenFenced(() ->
                FanOut.forAll(
                        connections.stream()
                                .filter(each -> each != by && !each.isConfirmed())
                                .toList(),
                        (each, one) -> each.pings().request(one),
                        then));
    }

    /**
     * Runs the action when all commands below a CmdSN have arrived, on any connection (section
     * 4.2.3.3). With one connection, TCP ordering already guarantees that.
     */
    void whenReceived(int cmdSn, Runnable then) {
        if (connections.size() > 1 && target.rules().has(Rule.ALL_RECEIVED)) {
            window.whenReached(cmdSn, then);
        } else {
            then.run();
        }
    }

    private ScsiNexus newNexus() {
        return new ScsiNexus(
                target.volumes(),
                identity.initiatorName(),
                identity.initiatorPort(),
                target.targetName(),
                target.rules(),
                target.nonces(),
                target.clock());
    }

    LoginIdentity identity() {
        return identity;
    }

    /** As negotiated by the leading connection; see also {@link Connection#parameters}. */
    SessionParameters agreed() {
        return parameters;
    }

    Shard shard() {
        return shard;
    }

    int tsih() {
        return tsih;
    }

    SessionRules rules() {
        return target.rules();
    }

    MemoryBudget.Share memory() {
        return memory;
    }

    CommandWindow window() {
        return window;
    }

    Association association() {
        return java.util.Objects.requireNonNull(association, "a normal session");
    }

    ScsiNexus nexus() {
        return java.util.Objects.requireNonNull(nexus, "a normal session");
    }

    int expCmdSn() {
        return window.expCmdSn();
    }

    int maxCmdSn() {
        return window.maxCmdSn();
    }

    /** Never the reserved tag. */
    int nextTransferTag() {
        transferTag = transferTag == Bhs.RESERVED_TAG - 1 ? 0 : transferTag + 1;
        return transferTag;
    }

    private void start(Task task) {
        if (!ended && !task.connection().isEnded()) {
            nexus().start(task);
        }
    }

    /** Ends all sessions between this session's host and this node. */
    void endAllOfHost() {
        target.sessions().onColdReset(identity.initiatorName());
    }

    // ---- tasks

    int taskCount() {
        return tasks.size();
    }

    /** Commands that wait for memory or for task ordering. */
    int waitingCount() {
        int waiting = order.waitingCount();
        for (Connection connection : connections) {
            waiting += connection.credit().waitingCount();
        }
        return waiting;
    }

    @Nullable Task task(int initiatorTaskTag) {
        return tasks.get(initiatorTaskTag);
    }

    /** All tasks, in no order. */
    List<Task> allTasks() {
        return new ArrayList<>(tasks.values());
    }

    /** All tasks and background operations. */
    List<Task> allWork() {
        List<Task> all = allTasks();
        all.addAll(background);
        return all;
    }

    /** All tasks for a LUN, in no order. */
    List<Task> tasksFor(long lun) {
        List<Task> found = new ArrayList<>();
        for (Task task : tasks.values()) {
            if (task.lun() == lun) {
                found.add(task);
            }
        }
        return found;
    }

    /**
     * Whether a command is accepted: its tag is unused and it fits the window or the immediate
     * limit.
     */
    boolean accepts(ScsiCommandPdu command) {
        if (tasks.containsKey(command.initiatorTaskTag())) {
            return false;
        }
        return command.immediate()
                ? immediateCount < target.limits().immediateCommandsMax()
                : window.accepts(command.cmdSn());
    }

    /** Accepts a fully received command; it starts in CmdSN and task attribute order. */
    void begin(Task task) {
        ScsiCommandPdu command = task.command();
        tasks.put(command.initiatorTaskTag(), task);
        if (command.immediate()) {
            immediateCount++;
            order.add(task);
        } else {
            window.deliver(
                    command.cmdSn(),
                    () -> {
                        task.delivered();
                        if (task.isOver()) {
                            window.finished();
                        } else {
                            order.add(task);
                        }
                    });
        }
    }

    /**
     * Turns a task whose status was sent into a background operation, which keeps only its I/O and
     * memory.
     */
    void toBackground(Task task) {
        forget(task);
        background.add(task);
    }

    /** Removes a task and frees its slot in the command window. */
    void forget(Task task) {
        if (background.remove(task)) {
            task.connection().credit().forget(task);
            return;
        }
        int tag = task.command().initiatorTaskTag();
        if (tasks.get(tag) == task) {
            // a partly received command is not registered yet
            tasks.remove(tag);
            if (task.command().immediate()) {
                immediateCount--;
            }
        }
        if (task.isDelivered()) {
            window.finished();
        }
        // otherwise its slot is freed on delivery
        task.connection().credit().forget(task);
        order.ended(task);
        if (!awaitingIdle.isEmpty()) {
            shard.execute(this::onIdle); // not before its status has been sent
        }
    }

    /**
     * Runs the action when no command has I/O in flight; commands that wait for data from the
     * initiator do not count.
     */
    void whenIdle(Runnable then) {
        awaitingIdle.add(then);
        onIdle();
    }

    private void onIdle() {
        for (Task task : tasks.values()) {
            if (task.isSubmitted()) {
                return;
            }
        }
        List<Runnable> all = List.copyOf(awaitingIdle);
        awaitingIdle.clear();
        all.forEach(Runnable::run);
    }

    /** Whether a command would start as soon as it is received, and so may hold memory. */
    boolean beginsAtOnce(ScsiCommandPdu command) {
        return (command.immediate() || command.cmdSn() == window.expCmdSn())
                && order.isOpen(command.attribute());
    }

    // ---- termination

    /** Ends all tasks and the association; {@code done} runs when nothing can take effect. */
    private void end(Runnable done) {
        ended = true;
        if (!identity.discovery()) {
            target.sessions().leave(this);
        } else if (tsih != 0) {
            target.sessions().leaveDiscovery();
        }
        abandonAll(_ -> true);
        Association whole = association;
        if (whole == null) {
            done.run();
        } else if (isLoggedOut) {
            whole.logOut(done);
        } else {
            whole.close(done);
        }
    }

    void onLogoutByHost() {
        isLoggedOut = true;
    }

    private void dropAll(String reason) {
        List<Connection> all = List.copyOf(connections);
        connections.clear();
        all.forEach(each -> each.lifecycle().drop(reason));
    }

    /**
     * Handles a session logout received on one connection, which sends the response in {@code
     * done}.
     */
    void logout(Connection by, Runnable done) {
        connections.remove(by);
        end(done);
        dropAll("session is logged out by another connection");
    }

    /** Ends the session from the target's side, notifying the initiator on all connections. */
    void terminate(String reason) {
        if (!ended) {
            connections.forEach(
                    each -> each.announceEnd(AsyncMessagePdu.WILL_DROP_ALL_CONNECTIONS));
            end(() -> {});
            dropAll(reason);
        }
    }

    /** A newer session of the same initiator port has replaced this one; any thread. */
    void onReplaced() {
        shard.execute(() -> {
            if (!ended) {
                end(() -> {});
                dropAll("session is replaced by a new login of the same initiator port");
            }
        });
    }

    /** Its host has asked for a TARGET COLD RESET; any thread. */
    void onColdReset() {
        shard.execute(() -> terminate("TARGET COLD RESET by the host"));
    }

    // ---- association events

    private void onEvent(AssociationEvent event) {
        if (event instanceof AssociationEvent.MustClose(var reason)) {
            terminate(reason);
        } else {
            nexusOrNew().onEvent(event);
        }
    }

    /** Events can come before the association's own callback. */
    private ScsiNexus nexusOrNew() {
        ScsiNexus there = nexus;
        if (there == null) {
            there = newNexus();
            nexus = there;
        }
        return there;
    }
}
