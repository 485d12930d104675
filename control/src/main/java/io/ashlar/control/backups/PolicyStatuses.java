package io.ashlar.control.backups;

import io.ashlar.control.core.ControlAccess;
import io.ashlar.control.core.ControlException;
import io.ashlar.metadata.backups.BackupCommand;
import io.ashlar.metadata.backups.BackupPolicy;
import io.ashlar.metadata.backups.BackupStatusBuilder;
import io.ashlar.metadata.backups.BackupTask;
import io.ashlar.metadata.state.ControlState;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;

/** Changes of a policy's status. */
public final class PolicyStatuses {
    /** A policy's worker changes its status too. */
    private static final int ATTEMPTS = 5;

    private PolicyStatuses() {}

    public static BackupPolicy named(ControlState state, String name) {
        return ControlException.found(
                state.backups().policies().get(name),
                "there is no policy '" + name + "'",
                "list them with 'ashlar backup status'");
    }

    /** Changes the status from outside the policy's task. */
    public static void update(
            ControlAccess control, String name, Consumer<BackupStatusBuilder> change) {
        for (int attempt = 1; ; attempt++) {
            BackupPolicy policy = named(control.current(), name);
            try {
                control.submit(
                        new BackupCommand.SetBackupStatus(
                                name, policy.revision(), policy.status().with(change)));
                return;
            } catch (ControlException e) {
                if (!e.failure().code().equals("stale") || attempt == ATTEMPTS) {
                    throw e;
                }
            }
        }
    }

    static void endTask(BackupStatusBuilder next) {
        next.task(Optional.empty()).error("");
    }

    /** Gives up the running backup, and requests another. */
    static void abandonRun(BackupStatusBuilder next) {
        next.task(Optional.empty()).running(Optional.empty()).isRequested(true);
    }

    static void retryAtOnce(BackupStatusBuilder next) {
        changeTask(next, BackupTask::withoutFailures);
    }

    static void changeTask(BackupStatusBuilder next, UnaryOperator<BackupTask> change) {
        next.task(next.task().map(change));
    }

    /** Edits a copy of the ids of the lost backups. */
    static void changeLost(BackupStatusBuilder next, Consumer<SortedSet<String>> change) {
        SortedSet<String> lost = new TreeSet<>(next.ledger().lostBackups());
        change.accept(lost);
        next.ledger(next.ledger().withLost(Findings.bounded(lost)));
    }
}
