package io.ashlar.simulation.initiator;

import io.ashlar.common.VolumeId;
import io.ashlar.common.data.Payload;
import io.ashlar.iscsi.pdu.AsyncMessagePdu;
import io.ashlar.iscsi.pdu.Bhs;
import io.ashlar.iscsi.pdu.DataInPdu;
import io.ashlar.iscsi.pdu.DataOutPdu;
import io.ashlar.iscsi.pdu.LoginResponsePdu;
import io.ashlar.iscsi.pdu.LogoutRequestPdu;
import io.ashlar.iscsi.pdu.LogoutResponsePdu;
import io.ashlar.iscsi.pdu.NopInPdu;
import io.ashlar.iscsi.pdu.NopOutPdu;
import io.ashlar.iscsi.pdu.R2tPdu;
import io.ashlar.iscsi.pdu.RejectPdu;
import io.ashlar.iscsi.pdu.ScsiResponsePdu;
import io.ashlar.iscsi.pdu.SerialNumber;
import io.ashlar.iscsi.pdu.TargetPdu;
import io.ashlar.iscsi.pdu.TaskManagementRequestPdu;
import io.ashlar.iscsi.pdu.TaskManagementResponsePdu;
import io.ashlar.iscsi.pdu.TextResponsePdu;
import io.ashlar.simulation.check.Violation;
import io.ashlar.simulation.world.SimRandom;
import io.ashlar.simulation.world.SimWorld;
import io.ashlar.volume.IoError;
import io.ashlar.volume.IoRequest;
import io.ashlar.volume.IoResult;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The initiator's side of a session's full feature phase, RFC 7143: numbers, command window, data,
 * task management. It follows the RFC, and reports any deviation of the target as a violation:
 *
 * <ul>
 *   <li>S1: StatSN has no gap; a command is answered once, with all of its data, by the connection
 *       that it went by, and not after its abort was answered; nothing is rejected.
 *   <li>S2: after a login, and after a reset by this session (of the unit, of the target, of the
 *       nexus), the next command to the unit gets a unit attention.
 * </ul>
 */
final class InitiatorSession {
    private static final double REPEAT_CHANCE = 0.05;
    private static final int STATUS_GOOD = 0x00;
    private static final int STATUS_CHECK_CONDITION = 0x02;
    private static final int STATUS_BUSY = 0x08;
    private static final int STATUS_TASK_SET_FULL = 0x28;
    private static final int STATUS_TASK_ABORTED = 0x40;

    /** An outstanding task management request. */
    private record Management(
            int function, long lun, @Nullable VolumeId volume, long tag, long sent) {}

    private final IscsiPath path;
    private final InitiatorLogin login;
    private final SimRandom random;
    private final Map<Integer, IscsiTask> tasks = new TreeMap<>();
    private final Map<Long, IscsiTask> byTag = new TreeMap<>();
    private final ArrayDeque<IscsiTask> waiting = new ArrayDeque<>();
    private final Map<Integer, Management> managements = new HashMap<>();
    private final Map<Integer, Consumer<Boolean>> readiness = new HashMap<>();
    private final Set<Integer> answered = new HashSet<>();

    /** Tasks whose abort was confirmed. */
    private final Set<Integer> aborted = new HashSet<>();

    /** By LUN: a command sent after this one must get a unit attention. */
    private final Map<Long, Long> owed = new HashMap<>();

    /** By LUN: the last command sent when a unit attention arrived. */
    private final Map<Long, Long> lastTold = new HashMap<>();

    /** A connection that another one is logging out. */
    private @Nullable InitiatorConnection lostConnection;

    private int cmdSn = InitiatorLogin.FIRST_CMD_SN;
    private int maxCmdSn = cmdSn - 1;
    private int lastTag = 1;
    private long sent;

    InitiatorSession(IscsiPath path, InitiatorLogin login, SimRandom random) {
        this.path = path;
        this.login = login;
        this.random = random;
    }

    int cmdSn() {
        return cmdSn;
    }

    int nextTag() {
        return ++lastTag;
    }

    /**
     * Expects a unit attention on the next command to these LUNs. With two connections it may
     * already have arrived before the task management response.
     */
    private void owesAttention(Collection<Long> luns, Management since) {
        for (Long lun : luns) {
            if (login.maxConnections == 1 || lastTold.getOrDefault(lun, 0L) < since.sent) {
                owed.put(lun, sent);
            }
        }
    }

    /** Expects a unit attention on the next command to these LUNs. */
    void owesAttention(Collection<Long> luns) {
        luns.forEach(lun -> owed.put(lun, sent));
    }

    // ---- commands

    void begin(long tag, long lun, IoRequest request) {
        IscsiTask task = IscsiTask.of(tag, lun, nextTag(), request);
        byTag.put(tag, task);
        waiting.add(task);
        sendWaiting();
    }

    /** TEST UNIT READY, as path checkers send it. */
    void askIfReady(long lun, Consumer<Boolean> ready) {
        IscsiTask task = IscsiTask.testUnitReady(lun, nextTag());
        readiness.put(task.initiatorTaskTag, ready);
        waiting.add(task);
        sendWaiting();
    }

    private void sendWaiting() {
        while (!waiting.isEmpty() && !SerialNumber.isBefore(maxCmdSn, cmdSn)) {
            send(waiting.remove());
        }
    }

    private void send(IscsiTask task) {
        InitiatorConnection connection = path.choose();
        task.sendBy(connection);
        task.cmdSn = cmdSn++;
        task.sent = ++sent;
        tasks.put(task.initiatorTaskTag, task);
        int unasked = Math.min(task.out.length, login.firstBurst);
        int immediate = login.immediateData ? Math.min(unasked, login.segmentMax) : 0;
        boolean follows = !login.initialR2t && immediate < unasked;
        byte[] data = task.out(0, immediate);
        connection.post(task.pdu(!follows, connection.expStatSn()), data);
        if (follows) {
            sendData(task, Bhs.RESERVED_TAG, immediate, unasked);
        } else if (random.chance(REPEAT_CHANCE)) {
            // section 7.2.1: a command that may have been lost goes again, with the same CmdSN
            path.world()
                    .after(
                            random.skewed(SimWorld.MICRO, 300 * SimWorld.MILLI),
                            () -> {
                                if (isOpen(task)) {
                                    connection.post(task.pdu(true, connection.expStatSn()), data);
                                }
                            });
        }
    }

    private boolean isOpen(IscsiTask task) {
        return tasks.get(task.initiatorTaskTag) == task
                && !task.isAborting
                && !task.connection().isAbandoned()
                && !path.isAbandoned()
                && !path.isState(IscsiPath.State.LOGGING_OUT);
    }

    private void sendData(IscsiTask task, int transferTag, int from, int to) {
        InitiatorConnection connection = task.connection();
        int dataSn = 0;
        for (int at = from; at < to; ) {
            int end = Math.min(to, at + login.segmentMax);
            connection.post(
                    new DataOutPdu(
                            end == to,
                            task.lun,
                            task.initiatorTaskTag,
                            transferTag,
                            connection.expStatSn(),
                            dataSn++,
                            at),
                    task.out(at, end));
            at = end;
        }
    }

    void abort(long tag) {
        IscsiTask task = byTag.get(tag);
        if (task == null) {
            return;
        }
        if (waiting.remove(task)) {
            byTag.remove(tag);
            path.world()
                    .after(
                            SimWorld.MICRO,
                            () -> {
                                if (!path.isAbandoned()) {
                                    path.listener().onAborted(path, tag);
                                }
                            });
            return;
        }
        task.isAborting = true;
        manage(TaskManagementRequestPdu.ABORT_TASK, task.lun, null, tag, task);
    }

    void manage(
            int function,
            long lun,
            @Nullable VolumeId volume,
            long tag,
            @Nullable IscsiTask referenced) {
        int mine = nextTag();
        InitiatorConnection connection = path.choose();
        managements.put(mine, new Management(function, lun, volume, tag, ++sent));
        connection.post(
                new TaskManagementRequestPdu(
                        true,
                        function,
                        lun,
                        mine,
                        referenced == null ? Bhs.RESERVED_TAG : referenced.initiatorTaskTag,
                        cmdSn,
                        connection.expStatSn(),
                        referenced == null ? 0 : referenced.cmdSn),
                new byte[0]);
    }

    // ---- responses

    void onPdu(InitiatorConnection by, TargetPdu pdu, byte[] data) {
        switch (pdu) {
            case LoginResponsePdu response -> onLogin(by, response, data);
            case ScsiResponsePdu response -> {
                onNumbers(by, response.statSn(), true, response.maxCmdSn());
                onStatus(by, response.initiatorTaskTag(), response.status(), data);
            }
            case DataInPdu in -> onDataIn(by, in, data);
            case R2tPdu request -> {
                onNumbers(by, request.statSn(), false, request.maxCmdSn());
                onR2t(request);
            }
            case TaskManagementResponsePdu response -> {
                onNumbers(by, response.statSn(), true, response.maxCmdSn());
                onManaged(response);
            }
            case NopInPdu nop -> {
                boolean asks = nop.targetTransferTag() != Bhs.RESERVED_TAG;
                onNumbers(by, nop.statSn(), !asks, nop.maxCmdSn());
                if (asks) {
                    by.ping(Bhs.RESERVED_TAG, nop.targetTransferTag(), cmdSn);
                }
            }
            case LogoutResponsePdu response -> {
                onNumbers(by, response.statSn(), true, response.maxCmdSn());
                onLogout(by, response);
            }
            case AsyncMessagePdu message ->
                    onNumbers(by, message.statSn(), true, message.maxCmdSn());
            case RejectPdu reject -> throw violation("a PDU was rejected: " + reject);
            case TextResponsePdu text -> throw violation("unsolicited: " + text);
        }
        if (!path.isAbandoned() && !path.isState(IscsiPath.State.LOGGING_OUT)) {
            sendWaiting();
        }
    }

    private static Violation violation(String what) {
        return new Violation("S1", what);
    }

    private void onLogin(InitiatorConnection by, LoginResponsePdu response, byte[] text) {
        if (response.status() != 0) {
            path.onRefused();
            return;
        }
        by.begin(response.statSn());
        if (by.cid == 0) {
            login.onAnswer(text);
            maxCmdSn = response.maxCmdSn();
        }
        path.onLoggedIn(response.tsih());
    }

    private void onNumbers(InitiatorConnection by, int statSn, boolean isUsedUp, int newMaxCmdSn) {
        by.onStatSn(statSn, isUsedUp);
        if (SerialNumber.isBefore(maxCmdSn, newMaxCmdSn)) {
            maxCmdSn = newMaxCmdSn;
        }
    }

    private void onDataIn(InitiatorConnection by, DataInPdu in, byte[] data) {
        if (in.withStatus()) {
            onNumbers(by, in.statSn(), true, in.maxCmdSn());
        }
        IscsiTask task = tasks.get(in.initiatorTaskTag());
        if (task != null) {
            if (in.bufferOffset() != task.inBytes
                    || in.bufferOffset() + data.length > task.in.length) {
                throw violation("data out of order: " + in);
            }
            System.arraycopy(data, 0, task.in, in.bufferOffset(), data.length);
            task.inBytes += data.length;
        }
        if (in.withStatus()) {
            onStatus(by, in.initiatorTaskTag(), in.status(), new byte[0]);
        }
    }

    private void onR2t(R2tPdu request) {
        IscsiTask task = tasks.get(request.initiatorTaskTag());
        if (task == null) {
            if (answered.contains(request.initiatorTaskTag())) {
                throw violation("data is wanted for a command that was answered: " + request);
            }
            return; // it was aborted meanwhile
        }
        // delayed, but in the order of the R2Ts: DataSequenceInOrder is Yes
        long now = path.world().nowNanos();
        long at = now + random.skewed(SimWorld.MICRO, 50 * SimWorld.MILLI);
        task.dataNanos = Math.max(at, task.dataNanos + 1);
        path.world()
                .after(
                        task.dataNanos - now,
                        () -> {
                            if (isOpen(task)) {
                                sendData(
                                        task,
                                        request.targetTransferTag(),
                                        request.bufferOffset(),
                                        request.bufferOffset() + request.length());
                            }
                        });
    }

    private void onStatus(InitiatorConnection by, int initiatorTaskTag, int status, byte[] sense) {
        IscsiTask task = tasks.remove(initiatorTaskTag);
        if (task == null) {
            if (answered.contains(initiatorTaskTag) || aborted.contains(initiatorTaskTag)) {
                throw violation("command " + initiatorTaskTag + " has ended, and is answered");
            }
            return; // it was aborted meanwhile
        }
        answered.add(initiatorTaskTag);
        if (task.connection() != by) {
            throw violation("command " + initiatorTaskTag + " is answered by another connection");
        }
        boolean isAttention = false;
        IoResult result;
        switch (status) {
            case STATUS_GOOD -> {
                checkTold(task);
                if (task.inBytes != task.in.length) {
                    throw violation("only " + task.inBytes + " bytes of " + task.in.length);
                }
                result = new IoResult.Done(Payload.of(task.in));
            }
            case STATUS_CHECK_CONDITION -> {
                SenseData told = SenseData.of(sense);
                isAttention = told.isAttention();
                if (isAttention) {
                    owed.remove(task.lun);
                    lastTold.put(task.lun, sent);
                }
                if (told.isPathChange()) {
                    path.listener().onPathsChanged(path);
                }
                result = told.result();
            }
            case STATUS_BUSY -> result = new IoResult.Failed(IoError.FENCED);
            case STATUS_TASK_SET_FULL -> result = new IoResult.Failed(IoError.OVERLOADED);
            case STATUS_TASK_ABORTED -> result = new IoResult.Failed(IoError.ABORTED);
            default -> throw violation("status " + status);
        }
        Consumer<Boolean> ready = readiness.remove(initiatorTaskTag);
        if (ready != null) {
            if (isAttention) {
                askIfReady(task.lun, ready);
            } else {
                ready.accept(status == STATUS_GOOD);
            }
            return;
        }
        byTag.remove(task.tag);
        path.listener().onResult(path, task.tag, result);
    }

    private void checkTold(IscsiTask task) {
        Long since = owed.get(task.lun);
        if (since != null && task.sent > since && !mayHaveBeenTold(task)) {
            throw new Violation(
                    "S2", "unit " + task.lun + " executes a command without a unit attention");
        }
    }

    /** The unit attention may be in transit on another, slower connection. */
    private boolean mayHaveBeenTold(IscsiTask task) {
        return tasks.values().stream()
                .anyMatch(
                        other -> other.lun == task.lun && other.connection() != task.connection());
    }

    /**
     * Abandons one of two connections, without knowing which commands arrived. Once the other has
     * logged it out, none of them can take effect (section 11.14).
     */
    void lose(InitiatorConnection lost, InitiatorConnection other) {
        lost.abandon();
        lostConnection = lost;
        other.post(
                new LogoutRequestPdu(
                        true,
                        LogoutRequestPdu.CLOSE_CONNECTION,
                        nextTag(),
                        lost.cid,
                        cmdSn,
                        other.expStatSn()),
                new byte[0]);
    }

    private void onLogout(InitiatorConnection by, LogoutResponsePdu response) {
        InitiatorConnection lost = lostConnection;
        if (path.isState(IscsiPath.State.LOGGING_OUT)) {
            if (response.response() == LogoutResponsePdu.CLOSED) {
                path.listener().onLoggedOut(path);
            }
            return;
        }
        if (lost == null) {
            throw violation("unsolicited: " + response);
        }
        lostConnection = null;
        List<IscsiTask> gone =
                tasks.values().stream().filter(task -> task.connection() == lost).toList();
        for (IscsiTask task : gone) {
            tasks.remove(task.initiatorTaskTag);
            byTag.remove(task.tag);
            owed.remove(
                    task.lun); // one of these may have got the unit attention; a CmdSN that never
            // arrived would block all later ones
            by.post(
                    new NopOutPdu(
                            false, 0, nextTag(), Bhs.RESERVED_TAG, task.cmdSn, by.expStatSn()),
                    new byte[0]);
        }
        for (IscsiTask task : gone) {
            if (!path.isAbandoned() && task.tag != IscsiTask.NO_TAG) {
                path.listener().onResult(path, task.tag, new IoResult.Failed(IoError.ABORTED));
            }
        }
    }

    private void onManaged(TaskManagementResponsePdu response) {
        Management asked = managements.remove(response.initiatorTaskTag());
        if (asked == null) {
            throw violation("unsolicited: " + response);
        }
        boolean isComplete = response.response() == TaskManagementResponsePdu.FUNCTION_COMPLETE;
        if (asked.volume == null) {
            if (isComplete) {
                IscsiTask task = byTag.remove(asked.tag);
                if (task != null) {
                    tasks.remove(task.initiatorTaskTag);
                    aborted.add(task.initiatorTaskTag);
                }
                path.listener().onAborted(path, asked.tag);
            } else if (response.response() != TaskManagementResponsePdu.TASK_DOES_NOT_EXIST) {
                throw violation(response.toString());
            }
            return;
        }
        if (!isComplete) {
            throw violation(response.toString());
        }
        boolean isOfAllUnits =
                asked.function == TaskManagementRequestPdu.TARGET_WARM_RESET
                        || asked.function == TaskManagementRequestPdu.I_T_NEXUS_RESET;
        if (isOfAllUnits) {
            owesAttention(path.units(), asked);
        } else if (asked.function == TaskManagementRequestPdu.LOGICAL_UNIT_RESET) {
            owesAttention(List.of(asked.lun), asked);
        }
        List<IscsiTask> ended =
                tasks.values().stream()
                        .filter(task ->
                                (isOfAllUnits || task.lun == asked.lun) && task.sent < asked.sent)
                        .toList();
        for (IscsiTask task : ended) {
            tasks.remove(task.initiatorTaskTag);
            byTag.remove(task.tag);
            aborted.add(task.initiatorTaskTag);
        }
        path.listener().onReset(path, asked.volume, asked.tag);
        for (IscsiTask task : ended) {
            if (!path.isAbandoned() && task.tag != IscsiTask.NO_TAG) {
                path.listener().onResult(path, task.tag, new IoResult.Failed(IoError.ABORTED));
            }
        }
    }
}
