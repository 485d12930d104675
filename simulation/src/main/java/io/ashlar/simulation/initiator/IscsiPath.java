package io.ashlar.simulation.initiator;

import io.ashlar.common.NodeId;
import io.ashlar.common.VolumeId;
import io.ashlar.iscsi.pdu.Bhs;
import io.ashlar.iscsi.pdu.LogoutRequestPdu;
import io.ashlar.iscsi.pdu.TargetPdu;
import io.ashlar.iscsi.pdu.TaskManagementRequestPdu;
import io.ashlar.iscsi.scsi.task.Lun;
import io.ashlar.iscsi.session.TargetContext;
import io.ashlar.simulation.world.SimProcess;
import io.ashlar.simulation.world.SimRandom;
import io.ashlar.simulation.world.SimShard;
import io.ashlar.simulation.world.SimWorld;
import io.ashlar.volume.IoRequest;
import io.ashlar.volume.PathState;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Supplier;

/**
 * A path through the production iSCSI target: an initiator's session with one connection, like
 * open-iscsi, or with two. It logs in with random parameters, sends TEST UNIT READY to every LUN,
 * and then serves the multipath layer. Abandoned commands stay in transit, and the next login has
 * the same ISID.
 */
public final class IscsiPath implements HostPath, InitiatorConnection.Listener {
    private static final long RETRY_NANOS = 100 * SimWorld.MILLI;

    /** Probability that a path check abandons one of two connections. */
    private static final double LOSS_CHANCE = 0.05;

    enum State {
        LOGIN,
        READYING,
        UP,
        LOGGING_OUT,
        ABANDONED
    }

    private final SimWorld world;
    private final SimRandom random;
    private final SimProcess process;
    private final TargetContext target;
    private final Supplier<InitiatorConnection> connector;
    private final List<InitiatorConnection> connections = new ArrayList<>();
    private final Listener listener;
    private final String name;
    private final SortedMap<VolumeId, Long> luns = new TreeMap<>();
    private final InitiatorLogin login;
    private final InitiatorSession session;
    private State state = State.LOGIN;
    private long heardAtNanos;

    /**
     * @param port distinguishes the host's sessions with one node
     */
    public IscsiPath(int port, HostLink link, TargetContext target, Listener listener) {
        this.process = link.process();
        this.world = process.world();
        this.random = link.random();
        this.target = target;
        this.listener = listener;
        SimShard shard = process.shard("iscsi of " + link.host());
        this.connector =
                () -> new InitiatorConnection(link, shard, target, connections.size(), this);
        this.name = "iqn.2026-11.simulation:" + link.host();
        this.login = new InitiatorLogin(name, port, target.targetName(), random);
        this.session = new InitiatorSession(this, login, random);
        this.heardAtNanos = world.nowNanos();
    }

    SimWorld world() {
        return world;
    }

    Listener listener() {
        return listener;
    }

    /** All LUNs. */
    Collection<Long> units() {
        return luns.values();
    }

    boolean isState(State wanted) {
        return state == wanted;
    }

    boolean isAbandoned() {
        return state == State.ABANDONED;
    }

    /** A random established connection. */
    InitiatorConnection choose() {
        return connections.size() == 1 ? connections.getFirst() : random.pick(connections);
    }

    // ---- the host's requests

    @Override
    public SimProcess process() {
        return process;
    }

    @Override
    public void login() {
        connect(0);
    }

    private void connect(int tsih) {
        InitiatorConnection connection = connector.get();
        connections.add(connection);
        connection.post(login.request(tsih, connection.cid, session.cmdSn()), login.text());
    }

    @Override
    public void send(long tag, IoRequest request) {
        session.begin(tag, lun(request.volume()), request);
    }

    private long lun(VolumeId volume) {
        Long lun = luns.get(volume);
        if (lun == null) {
            throw new IllegalStateException(volume + " is not mapped at " + process);
        }
        return lun;
    }

    /** Unused: only hosts of other styles have volumes that grow. */
    @Override
    public long bytes(VolumeId volume) {
        return Long.MAX_VALUE;
    }

    @Override
    public void abort(long tag) {
        if (state == State.UP) {
            session.abort(tag);
        }
    }

    /** Uses any task management function that aborts all of this nexus's commands for the LUN. */
    @Override
    public void reset(VolumeId volume, long tag) {
        if (state == State.UP) {
            List<Integer> functions =
                    List.of(
                            TaskManagementRequestPdu.LOGICAL_UNIT_RESET,
                            TaskManagementRequestPdu.CLEAR_TASK_SET,
                            TaskManagementRequestPdu.TARGET_WARM_RESET,
                            TaskManagementRequestPdu.I_T_NEXUS_RESET);
            int usable = login.protocolLevel < 2 ? functions.size() - 1 : functions.size();
            session.manage(functions.get(random.nextInt(usable)), lun(volume), volume, tag, null);
        }
    }

    /** Responses on a lost connection may not have been acknowledged. */
    @Override
    public boolean confirmsAll() {
        return connections.size() >= login.maxConnections;
    }

    @Override
    public boolean logout() {
        if (state != State.UP) {
            return false;
        }
        state = State.LOGGING_OUT;
        InitiatorConnection by = choose();
        // the other connections are closed without notice
        connections.removeIf(each -> each != by);
        by.post(
                new LogoutRequestPdu(
                        true,
                        LogoutRequestPdu.CLOSE_SESSION,
                        session.nextTag(),
                        0,
                        session.cmdSn(),
                        by.expStatSn()),
                new byte[0]);
        return true;
    }

    @Override
    public void askIfThere() {
        if (state != State.UP) {
            return;
        }
        if (connections.size() > 1 && random.chance(LOSS_CHANCE)) {
            InitiatorConnection lost = connections.removeLast();
            session.lose(lost, connections.getFirst());
        }
        for (InitiatorConnection connection : connections) {
            connection.ping(session.nextTag(), Bhs.RESERVED_TAG, session.cmdSn());
        }
    }

    @Override
    public long heardAtNanos() {
        return heardAtNanos;
    }

    @Override
    public SortedMap<NodeId, PathState> paths(VolumeId volume) {
        return target.volumes().paths(volume, "");
    }

    @Override
    public void abandon() {
        state = State.ABANDONED;
        connections.forEach(InitiatorConnection::abandon);
    }

    // ---- the wire

    @Override
    public void onPdu(InitiatorConnection connection, TargetPdu pdu, byte[] data) {
        if (state != State.ABANDONED) {
            heardAtNanos = world.nowNanos();
            session.onPdu(connection, pdu, data);
        }
    }

    @Override
    public void onClosed(InitiatorConnection connection) {
        if (state != State.ABANDONED && connections.contains(connection)) {
            listener.onLost(this);
        }
    }

    // ---- events from the session

    /** The login was refused: this node cannot serve now. */
    void onRefused() {
        world.after(
                RETRY_NANOS,
                () -> {
                    if (state != State.ABANDONED) {
                        listener.onLost(this);
                    }
                });
    }

    /** A login has completed; after the last one, every LUN is tested for readiness. */
    void onLoggedIn(int tsih) {
        if (connections.size() < login.maxConnections) {
            connect(tsih);
            return;
        }
        state = State.READYING;
        target.volumes()
                .volumes(name)
                .forEach((lun, volume) -> luns.put(volume.id(), Lun.encode(lun)));
        session.owesAttention(luns.values());
        askNext(luns);
    }

    private void askNext(SortedMap<VolumeId, Long> left) {
        if (left.isEmpty()) {
            state = State.UP;
            listener.onUp(this);
            return;
        }
        VolumeId first = left.firstKey();
        SortedMap<VolumeId, Long> rest = new TreeMap<>(left);
        Long lun = rest.remove(first);
        if (lun != null) {
            session.askIfReady(
                    lun,
                    ready -> {
                        if (ready) {
                            askNext(rest);
                        } else {
                            world.after(
                                    RETRY_NANOS,
                                    () -> {
                                        if (state == State.READYING) {
                                            askNext(left);
                                        }
                                    });
                        }
                    });
        }
    }
}
