package io.ashlar.control;

import io.ashlar.control.access.KeyOperations;
import io.ashlar.control.backups.BackupOperations;
import io.ashlar.control.backups.Cleanups;
import io.ashlar.control.backups.PolicyOperations;
import io.ashlar.control.backups.Repositories;
import io.ashlar.control.backups.RepositoryOperations;
import io.ashlar.control.backups.RestoreOperations;
import io.ashlar.control.cluster.JobStamps;
import io.ashlar.control.core.ControlAccess;
import io.ashlar.control.core.Peers;
import io.ashlar.control.protection.ProtectionOperations;
import io.ashlar.control.volumes.VolumeOperations;

/** Backup repositories, policies and restores. */
public final class BackupFeatures {
    public final RepositoryOperations repositories;
    public final BackupOperations backups;
    public final PolicyOperations policies;
    public final RestoreOperations restores;
    public final ProtectionOperations protection;

    BackupFeatures(
            ControlAccess control,
            LocalNode local,
            Peers peers,
            KeyOperations keys,
            VolumeOperations volumes,
            Repositories access,
            JobStamps stamps) {

        repositories = new RepositoryOperations(control, local.id(), peers, keys, access);
        backups = new BackupOperations(control, access, new Cleanups(control, access));
        policies = new PolicyOperations(control);
        restores = new RestoreOperations(control, volumes, stamps, access);
        protection = new ProtectionOperations(control);
    }
}
