package io.ashlar.iscsi.session;

import io.ashlar.common.VolumeId;
import io.ashlar.common.queue.FanOut;
import io.ashlar.iscsi.pdu.SerialNumber;
import io.ashlar.iscsi.pdu.TaskManagementRequestPdu;
import io.ashlar.iscsi.pdu.TaskManagementResponsePdu;
import io.ashlar.iscsi.rules.SessionRules.Rule;
import io.ashlar.volume.Reset;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * Task management, RFC 7143 section 11.5 and RFC 7144 section 4. The response is sent only when the
 * aborted commands can no longer take effect through any path. Each logical unit has one task set
 * for all nexuses (TST 000b), which spans nodes, so functions that affect other nexuses go through
 * the volume's owner.
 */
final class TaskManagement {
    /** Limit on outstanding requests, which nothing else bounds; further ones are rejected. */
    static final int OPEN_MAX = 64;

    private final Connection connection;
    private final Session session;
    private int open;

    TaskManagement(Connection connection) {
        this.connection = connection;
        this.session = connection.session();
    }

    void onRequest(TaskManagementRequestPdu request) {
        if (open >= OPEN_MAX) {
            send(request, TaskManagementResponsePdu.FUNCTION_REJECTED, 0);
            return;
        }
        open++;
        if (request.immediate() && endsSeveralTasks(request.function())) {
            session.whenReceived(request.cmdSn(), () -> execute(request));
        } else {
            execute(request);
        }
    }

    private static boolean endsSeveralTasks(int function) {
        return switch (function) {
            case TaskManagementRequestPdu.ABORT_TASK_SET,
                    TaskManagementRequestPdu.CLEAR_TASK_SET,
                    TaskManagementRequestPdu.LOGICAL_UNIT_RESET,
                    TaskManagementRequestPdu.TARGET_WARM_RESET,
                    TaskManagementRequestPdu.TARGET_COLD_RESET,
                    TaskManagementRequestPdu.I_T_NEXUS_RESET ->
                    true;
            default -> false;
        };
    }

    private void execute(TaskManagementRequestPdu request) {
        switch (request.function()) {
            case TaskManagementRequestPdu.ABORT_TASK -> abortTask(request);
            case TaskManagementRequestPdu.ABORT_TASK_SET ->
                    onUnit(request, _ -> abortTaskSet(request));
            case TaskManagementRequestPdu.CLEAR_TASK_SET ->
                    onUnit(request, volume -> clearTaskSet(request, volume));
            case TaskManagementRequestPdu.LOGICAL_UNIT_RESET ->
                    onUnit(request, volume -> resetUnit(request, volume));
            case TaskManagementRequestPdu.TARGET_WARM_RESET -> resetTarget(request, Reset.TARGET);
            case TaskManagementRequestPdu.TARGET_COLD_RESET -> resetTarget(request, Reset.POWER_ON);
            case TaskManagementRequestPdu.TASK_REASSIGN ->
                    answer(request, TaskManagementResponsePdu.REASSIGNMENT_NOT_SUPPORTED);
            case TaskManagementRequestPdu.CLEAR_ACA ->
                    answer(request, TaskManagementResponsePdu.NOT_SUPPORTED);
            case TaskManagementRequestPdu.QUERY_TASK,
                    TaskManagementRequestPdu.QUERY_TASK_SET,
                    TaskManagementRequestPdu.I_T_NEXUS_RESET,
                    TaskManagementRequestPdu.QUERY_ASYNCHRONOUS_EVENT -> {
                // the functions of RFC 7144
                if (!connection.hasQueries()) {
                    answer(request, TaskManagementResponsePdu.FUNCTION_REJECTED);
                } else if (request.function() == TaskManagementRequestPdu.I_T_NEXUS_RESET) {
                    resetNexus(request);
                } else {
                    onUnit(request, _ -> query(request));
                }
            }
            default -> answer(request, TaskManagementResponsePdu.FUNCTION_REJECTED);
        }
    }

    /** Runs a function of a logical unit, if the request's LUN has one. */
    private void onUnit(TaskManagementRequestPdu request, Consumer<VolumeId> function) {
        VolumeId volume = session.nexus().volumeAt(request.lun());
        if (volume == null) {
            answer(request, TaskManagementResponsePdu.LUN_DOES_NOT_EXIST);
        } else {
            function.accept(volume);
        }
    }

    private void query(TaskManagementRequestPdu request) {
        switch (request.function()) {
            case TaskManagementRequestPdu.QUERY_TASK -> {
                Task task = session.task(request.referencedTaskTag());
                answerQuery(request, task != null && task.lun() == request.lun(), 0);
            }
            case TaskManagementRequestPdu.QUERY_TASK_SET ->
                    answerQuery(request, !session.tasksFor(request.lun()).isEmpty(), 0);
            default -> {
                int pending = session.nexus().pendingAttention(request.lun());
                answerQuery(request, pending != 0, pending);
            }
        }
    }

    // ---- one task, and all tasks of this nexus

    private void abortTask(TaskManagementRequestPdu request) {
        Task task = session.task(request.referencedTaskTag());
        if (task != null) {
            if (task.lun() != request.lun()) {
                answer(request, TaskManagementResponsePdu.TASK_DOES_NOT_EXIST);
            } else {
                abort(task, () -> complete(request));
            }
            return;
        }
        int refCmdSn = request.refCmdSn();
        if (session.window().accepts(refCmdSn)
                && SerialNumber.isBefore(refCmdSn, request.cmdSn())) {
            // still in transit: treated as received, so that it is ignored on arrival (11.5.5)
            session.window().consider(refCmdSn);
            abortUnsubmitted(request.lun(), () -> complete(request));
        } else {
            answer(request, TaskManagementResponsePdu.TASK_DOES_NOT_EXIST);
        }
    }

    private void abortTaskSet(TaskManagementRequestPdu request) {

        FanOut.forAll(precedingTasks(request), this::abort, () -> complete(request));
    }

    /**
     * Whether the task was sent before the request: it arrived earlier on the same connection, or
     * has a lower CmdSN on another. Later tasks may already have arrived.
     */
    private boolean precedes(TaskManagementRequestPdu request, Task task) {
        return task.connection() == connection
                || SerialNumber.isBefore(task.command().cmdSn(), request.cmdSn());
    }

    private List<Task> precedingTasks(TaskManagementRequestPdu request) {
        return session.tasksFor(request.lun()).stream()
                .filter(task -> precedes(request, task))
                .toList();
    }

    /**
     * A reset also aborts background copies, which are no longer in a task set (SPC-4 section
     * 5.17.4.3). They start no further I/O while the reset waits for their I/O in flight.
     */
    private void abandonForReset(TaskManagementRequestPdu request, Predicate<Task> isCovered) {
        session.allWork().stream()
                .filter(task -> precedes(request, task) && isCovered.test(task))
                .forEach(Task::abandon);
    }

    private void abort(Task task, Runnable done) {
        boolean submitted = task.isSubmitted();
        long number = task.submittedNumber();
        task.abandon();
        if (!submitted) {
            abortUnsubmitted(task.lun(), done);
        } else if (session.rules().has(Rule.TASK_ABORT_WAITS)) {
            session.association().abort(number, done);
        } else {
            done.run();
        }
    }

    /** The command has no I/O here, but the host may have sent it on another path earlier. */
    private void abortUnsubmitted(long lun, Runnable done) {
        VolumeId volume = session.nexus().volumeAt(lun);
        if (volume != null && session.rules().has(Rule.UNSUBMITTED_ABORT_WAITS)) {
            session.association().abortUnsubmitted(volume, done);
        } else {
            done.run();
        }
    }

    /**
     * I_T NEXUS RESET: aborts all commands of this nexus, releases its SPC-2 reservations, and
     * raises a unit attention on every logical unit (SAM-5 section 6.3.4). The session stays open.
     */
    private void resetNexus(TaskManagementRequestPdu request) {
        Set<VolumeId> volumes = session.nexus().mapped();
        abandonForReset(request, _ -> true);
        Runnable done =
                () -> {
                    session.nexus().onNexusReset();
                    complete(request);
                };
        if (session.rules().has(Rule.NEXUS_RESET_WAITS)) {
            session.association().resetNexus(volumes, done);
        } else {
            done.run();
        }
    }

    // ---- the tasks of all nexuses

    private void clearTaskSet(TaskManagementRequestPdu request, VolumeId volume) {
        precedingTasks(request).forEach(Task::abandon);
        if (session.rules().has(Rule.CLEAR_WAITS)) {
            session.association().clear(volume, () -> complete(request));
        } else {
            complete(request);
        }
    }

    private void resetUnit(TaskManagementRequestPdu request, VolumeId volume) {
        abandonForReset(request, task -> task.lun() == request.lun());
        Runnable done =
                () -> {
                    // this nexus gets the unit attention too, SAM-5 section 6.3.3
                    session.nexus().onVolumeReset(volume, Reset.LOGICAL_UNIT);
                    complete(request);
                };
        if (session.rules().has(Rule.UNIT_RESET_WAITS)) {
            session.association().reset(volume, Reset.LOGICAL_UNIT, done);
        } else {
            done.run();
        }
    }

    /** Resets all logical units mapped to this host; other hosts see a LOGICAL UNIT RESET. */
    private void resetTarget(TaskManagementRequestPdu request, Reset reset) {
        Set<VolumeId> volumes = session.nexus().mapped();
        abandonForReset(request, _ -> true);
        Runnable done =
                () -> {
                    volumes.forEach(volume -> session.nexus().onVolumeReset(volume, reset));
                    complete(
                            request,
                            () -> {
                                if (reset == Reset.POWER_ON) {
                                    session.endAllOfHost();
                                }
                            });
                };
        if (session.rules().has(Rule.TARGET_RESET_WAITS)) {
            FanOut.forAll(
                    volumes,
                    (volume, one) -> session.association().reset(volume, reset, one),
                    done);
        } else {
            done.run();
        }
    }

    // ---- responses

    private void complete(TaskManagementRequestPdu request) {
        complete(request, () -> {});
    }

    private void complete(TaskManagementRequestPdu request, Runnable then) {
        answer(request, TaskManagementResponsePdu.FUNCTION_COMPLETE, 0, then);
    }

    /** SAM-5 sections 7.9 to 7.11: FUNCTION SUCCEEDED if the queried task or event exists. */
    private void answerQuery(TaskManagementRequestPdu request, boolean isThere, int additional) {
        answer(
                request,
                isThere
                        ? TaskManagementResponsePdu.FUNCTION_SUCCEEDED
                        : TaskManagementResponsePdu.FUNCTION_COMPLETE,
                additional,
                () -> {});
    }

    private void answer(TaskManagementRequestPdu request, int response) {
        answer(request, response, 0, () -> {});
    }

    private void answer(
            TaskManagementRequestPdu request, int response, int additional, Runnable then) {
        session.afterResponseFence(
                connection,
                () -> {
                    open--;
                    send(request, response, additional);
                    then.run();
                });
    }

    private void send(TaskManagementRequestPdu request, int response, int additional) {
        if (!connection.isEnded()) {
            connection.send(
                    new TaskManagementResponsePdu(
                            response,
                            additional,
                            request.initiatorTaskTag(),
                            connection.nextStatSn(),
                            session.expCmdSn(),
                            session.maxCmdSn()));
        }
    }
}
