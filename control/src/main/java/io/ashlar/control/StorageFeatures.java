package io.ashlar.control;

import io.ashlar.control.access.KeyOperations;
import io.ashlar.control.cluster.ClusterOperations;
import io.ashlar.control.contents.ImportWrites;
import io.ashlar.control.contents.SnapshotContents;
import io.ashlar.control.contents.TransferThrottle;
import io.ashlar.control.core.Barriers;
import io.ashlar.control.core.ControlAccess;
import io.ashlar.control.core.Peers;
import io.ashlar.control.hosts.HostGroupOperations;
import io.ashlar.control.hosts.HostOperations;
import io.ashlar.control.hosts.HostSecretOperations;
import io.ashlar.control.hosts.Mapper;
import io.ashlar.control.hosts.PathOperations;
import io.ashlar.control.hosts.PathWatch;
import io.ashlar.control.snapshots.CloneOperations;
import io.ashlar.control.snapshots.ImportOperations;
import io.ashlar.control.snapshots.ScheduleOperations;
import io.ashlar.control.snapshots.SnapshotOperations;
import io.ashlar.control.volumes.DurabilityOperations;
import io.ashlar.control.volumes.OwnerOperations;
import io.ashlar.control.volumes.QosOperations;
import io.ashlar.control.volumes.ResizeOperations;
import io.ashlar.control.volumes.TrashOperations;
import io.ashlar.control.volumes.Unmapping;
import io.ashlar.control.volumes.UsageOperations;
import io.ashlar.control.volumes.VolumeOperations;

/** Volumes, their snapshots and contents, and the hosts that they are mapped to. */
public final class StorageFeatures {
    public final SnapshotContents contents;
    public final OwnerOperations owners;
    public final VolumeOperations volumes;
    public final TrashOperations trash;
    public final UsageOperations usage;
    public final QosOperations qos;
    public final DurabilityOperations durability;
    public final ResizeOperations resizes;
    public final SnapshotOperations snapshots;
    public final CloneOperations clones;
    public final ScheduleOperations schedules;
    public final ImportOperations imports;
    public final HostOperations hosts;
    public final HostSecretOperations hostSecrets;
    public final HostGroupOperations hostGroups;
    public final PathWatch pathWatch;
    public final PathOperations paths;

    StorageFeatures(
            ControlAccess control,
            LocalNode local,
            Peers peers,
            ClusterOperations cluster,
            KeyOperations keys,
            Barriers barriers,
            TransferThrottle throttle) {

        usage = new UsageOperations(control, local.id(), local.devices(), peers);
        var unmapping = new Unmapping(control, local.snapshots(), local.fencing());
        contents = new SnapshotContents(control, local.groups(), throttle);
        owners = new OwnerOperations(control, local.id(), local.clock(), local.moves(), peers);
        volumes = new VolumeOperations(control, cluster, owners, keys, unmapping);
        trash = new TrashOperations(control, volumes);
        qos = new QosOperations(control);
        durability = new DurabilityOperations(control, volumes, barriers);
        resizes = new ResizeOperations(control, local.keys(), volumes, barriers, contents);
        snapshots = new SnapshotOperations(control, barriers);
        clones = new CloneOperations(control, volumes, barriers);
        schedules = new ScheduleOperations(control);
        var writes = new ImportWrites(local.importWriter(), control.env().clock());
        imports = new ImportOperations(control, writes, volumes, barriers, contents, throttle);
        var mapper = new Mapper(control, unmapping, volumes);
        hosts = new HostOperations(control, unmapping, mapper);
        hostSecrets = new HostSecretOperations(control, keys, hosts);
        hostGroups = new HostGroupOperations(control, unmapping, mapper);
        pathWatch = new PathWatch(control, local.id(), local.raft(), peers);
        paths =
                new PathOperations(
                        control,
                        local.id(),
                        local.associations(),
                        local.status()::acceptsHosts,
                        pathWatch,
                        peers);
    }
}
