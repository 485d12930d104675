package io.ashlar.control;

import io.ashlar.control.access.KeyOperations;
import io.ashlar.control.backups.Repositories;
import io.ashlar.control.cluster.JobStamps;
import io.ashlar.control.cluster.MaintenanceOperations;
import io.ashlar.control.cluster.StopCheckOperations;
import io.ashlar.control.contents.TransferThrottle;
import io.ashlar.control.core.ApiSecurity;
import io.ashlar.control.core.Barriers;
import io.ashlar.control.core.ControlAccess;
import io.ashlar.control.core.Peers;
import io.ashlar.control.mirrors.MirrorCommands;
import io.ashlar.control.mirrors.PeerClient;
import java.util.Optional;

/** Everything that users can ask of a node, by feature. The methods block, and are thread-safe. */
public final class Operations {
    public final ControlAccess control;
    public final LocalNode local;

    /** Empty if the cluster is open. */
    public final Optional<ApiSecurity> security;

    public final ClusterFeatures cluster;
    public final AccessFeatures access;
    public final StorageFeatures storage;
    public final StopCheckOperations stopChecks;
    public final MaintenanceOperations maintenance;
    public final BackupFeatures backup;
    public final MirrorFeatures mirroring;
    public final MonitoringFeatures monitoring;

    public Operations(
            ControlAccess control,
            LocalNode local,
            Peers peers,
            PeerClient.Connector connector,
            Repositories repositories,
            Optional<ApiSecurity> security) {
        this.control = control;
        this.local = local;
        this.security = security;
        var stamps = new JobStamps(local.id(), control.env().wallClock());
        var barriers = new Barriers(control, local.snapshots());
        var throttle =
                new TransferThrottle(local.importWriter()::isHostIoQueued, control.env().clock());

        cluster = new ClusterFeatures(control, local, peers, stamps);
        access = new AccessFeatures(control, local, peers, security, cluster.status);
        KeyOperations keys = access.keys;
        storage =
                new StorageFeatures(
                        control, local, peers, cluster.status, keys, barriers, throttle);
        stopChecks = new StopCheckOperations(control, cluster.status, storage.paths::all);
        maintenance = new MaintenanceOperations(control, cluster.status, stopChecks);
        backup =
                new BackupFeatures(
                        control, local, peers, keys, storage.volumes, repositories, stamps);
        var commands = new MirrorCommands(control, barriers, storage.volumes);
        mirroring =
                new MirrorFeatures(control, local, connector, security, keys, commands, throttle);
        monitoring =
                new MonitoringFeatures(
                        control, local, peers, cluster.status, keys, security.isPresent());
    }
}
