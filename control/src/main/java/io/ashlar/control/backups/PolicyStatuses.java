package io.ashlar.control.backups;

import io.ashlar.control.core.ControlAccess;
import io.ashlar.control.core.ControlException;
import io.ashlar.metadata.backups.BackupCommand;
import io.ashlar.metadata.backups.BackupPolicy;
import io.ashlar.metadata.backups.BackupStatus;
import io.ashlar.metadata.state.ControlState;
import java.util.function.UnaryOperator;

/** Changes the status of a policy from outside its task. */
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

    public static void update(
            ControlAccess control, String name, UnaryOperator<BackupStatus> change) {
        for (int attempt = 1; ; attempt++) {
            BackupPolicy policy = named(control.current(), name);
            try {
                control.submit(
                        new BackupCommand.SetBackupStatus(
                                name, policy.revision(), change.apply(policy.status())));
                return;
            } catch (ControlException e) {
                if (!e.failure().code().equals("stale") || attempt == ATTEMPTS) {
                    throw e;
                }
            }
        }
    }
}
