package io.ashlar.control;

import io.ashlar.control.cluster.CapacityOperations;
import io.ashlar.control.cluster.ClusterOperations;
import io.ashlar.control.cluster.DeviceOperations;
import io.ashlar.control.cluster.DigestOperations;
import io.ashlar.control.cluster.JobOperations;
import io.ashlar.control.cluster.JobStamps;
import io.ashlar.control.cluster.NodeOperations;
import io.ashlar.control.cluster.PoolOperations;
import io.ashlar.control.cluster.RecoveryOperations;
import io.ashlar.control.cluster.ScrubOperations;
import io.ashlar.control.cluster.SettingsOperations;
import io.ashlar.control.cluster.UpgradeOperations;
import io.ashlar.control.core.ControlAccess;
import io.ashlar.control.core.Peers;

/** Nodes, devices, pools, jobs and settings. */
public final class ClusterFeatures {
    public final ClusterOperations status;
    public final NodeOperations nodes;
    public final DeviceOperations devices;
    public final CapacityOperations capacity;
    public final PoolOperations pools;
    public final JobOperations jobs;
    public final SettingsOperations settings;
    public final UpgradeOperations upgrades;
    public final RecoveryOperations recovery;
    public final ScrubOperations scrubs;
    public final DigestOperations digests;

    ClusterFeatures(ControlAccess control, LocalNode local, Peers peers, JobStamps stamps) {

        status =
                new ClusterOperations(
                        control,
                        local.self(),
                        local.raft(),
                        local.devices(),
                        local.status(),
                        local.keys(),
                        peers);
        nodes = new NodeOperations(control, status, local.raft(), stamps);
        devices = new DeviceOperations(control, status, local.id(), local.devices());
        capacity = new CapacityOperations(control, local.id(), local.devices(), peers);
        pools = new PoolOperations(control, capacity::answers);
        jobs = new JobOperations(control, status, stamps);
        settings = new SettingsOperations(control);
        upgrades = new UpgradeOperations(control, status);
        recovery = new RecoveryOperations(control, local.raft(), local.recovery());
        scrubs = new ScrubOperations(control, status);
        digests = new DigestOperations(control, local.id(), local.devices());
    }
}
