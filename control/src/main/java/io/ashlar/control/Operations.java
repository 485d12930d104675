package io.ashlar.control;

import io.ashlar.common.NodeId;
import io.ashlar.control.access.Authenticator;
import io.ashlar.control.access.JoinOperations;
import io.ashlar.control.access.JoinTokenOperations;
import io.ashlar.control.access.JoinTokens;
import io.ashlar.control.access.KeyOperations;
import io.ashlar.control.access.LockOperations;
import io.ashlar.control.access.PeerAuthenticator;
import io.ashlar.control.access.SsoOperations;
import io.ashlar.control.access.TokenOperations;
import io.ashlar.control.access.WitnessCertificates;
import io.ashlar.control.backups.BackupOperations;
import io.ashlar.control.backups.PolicyOperations;
import io.ashlar.control.backups.Repositories;
import io.ashlar.control.backups.RepositoryOperations;
import io.ashlar.control.backups.RestoreOperations;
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
import io.ashlar.control.cluster.StopCheckOperations;
import io.ashlar.control.cluster.UpgradeOperations;
import io.ashlar.control.contents.ImportWrites;
import io.ashlar.control.contents.SnapshotContents;
import io.ashlar.control.contents.TransferThrottle;
import io.ashlar.control.core.ApiSecurity;
import io.ashlar.control.core.Barriers;
import io.ashlar.control.core.ControlAccess;
import io.ashlar.control.core.Environment;
import io.ashlar.control.core.LocalNode;
import io.ashlar.control.core.Peers;
import io.ashlar.control.health.EventRecorder;
import io.ashlar.control.health.HealthOperations;
import io.ashlar.control.health.SlowestOperations;
import io.ashlar.control.health.StatisticsOperations;
import io.ashlar.control.history.HistoryOperations;
import io.ashlar.control.history.Sampler;
import io.ashlar.control.hosts.HostGroupOperations;
import io.ashlar.control.hosts.HostOperations;
import io.ashlar.control.hosts.HostSecretOperations;
import io.ashlar.control.hosts.Mapper;
import io.ashlar.control.hosts.PathOperations;
import io.ashlar.control.mirrors.MirrorCommands;
import io.ashlar.control.mirrors.MirrorOperations;
import io.ashlar.control.mirrors.MirrorServices;
import io.ashlar.control.mirrors.PairingOperations;
import io.ashlar.control.mirrors.PeerClient;
import io.ashlar.control.mirrors.PeerClients;
import io.ashlar.control.mirrors.PeerOperations;
import io.ashlar.control.mirrors.PointReader;
import io.ashlar.control.notify.ChannelOperations;
import io.ashlar.control.notify.Courier;
import io.ashlar.control.notify.Notifier;
import io.ashlar.control.projects.ProjectOperations;
import io.ashlar.control.protection.ProtectionOperations;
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
import io.ashlar.control.volumes.VolumeOperations;
import java.util.Optional;

/** Everything that users can ask of a node. The methods block, and are thread-safe. */
public final class Operations {
    public final ControlAccess control;
    public final LocalNode local;

    /** Empty if the cluster is open. */
    public final Optional<ApiSecurity> security;

    public final Optional<Authenticator> authenticator;
    public final PeerAuthenticator peerAuthenticator;

    public final ClusterOperations cluster;
    public final NodeOperations nodes;
    public final StopCheckOperations stopChecks;
    public final DeviceOperations devices;
    public final CapacityOperations capacity;
    public final PoolOperations pools;
    public final JobOperations jobs;
    public final SettingsOperations settings;
    public final UpgradeOperations upgrades;
    public final RecoveryOperations recovery;
    public final ScrubOperations scrubs;
    public final DigestOperations digests;

    public final KeyOperations keys;
    public final TokenOperations tokens;
    public final JoinTokenOperations joinTokens;
    public final JoinOperations joins;
    public final WitnessCertificates witnessCertificates;
    public final SsoOperations sso;
    public final LockOperations locks;
    public final ProjectOperations projects;

    public final SnapshotContents contents;
    public final OwnerOperations owners;
    public final VolumeOperations volumes;
    public final TrashOperations trash;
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
    public final PathOperations paths;

    public final RepositoryOperations repositories;
    public final BackupOperations backups;
    public final PolicyOperations policies;
    public final RestoreOperations restores;

    public final MirrorServices mirrorServices;
    public final PairingOperations pairing;
    public final MirrorOperations mirrors;
    public final PeerOperations mirrorPeers;

    public final HealthOperations health;
    public final StatisticsOperations statistics;
    public final SlowestOperations slowest;
    public final HistoryOperations history;
    public final Sampler sampler;
    public final ProtectionOperations protection;
    public final EventRecorder eventRecorder;
    public final ChannelOperations channels;
    public final Notifier notifier;

    public Operations(
            ControlAccess control,
            LocalNode local,
            Peers peers,
            PeerClient.Connector connector,
            Repositories access,
            Optional<ApiSecurity> security) {
        this.control = control;
        this.local = local;
        this.security = security;
        Environment env = control.env();
        NodeId self = local.self().node();
        var stamps = new JobStamps(self, env.wallClock());
        var barriers = new Barriers(control, local);
        var unmapping = new Unmapping(control, local);
        var throttle =
                new TransferThrottle(() -> local.importWriter().isHostIoQueued(), env.clock());
        var issued = new JoinTokens(self, control, env::now);
        authenticator = security.map(secure -> new Authenticator(secure, control, issued));
        peerAuthenticator = new PeerAuthenticator(control);

        cluster = new ClusterOperations(control, local, peers);
        nodes = new NodeOperations(control, cluster, local, stamps);
        stopChecks = new StopCheckOperations(control, cluster);
        devices = new DeviceOperations(control, cluster, local);
        capacity = new CapacityOperations(control, local, peers);
        pools = new PoolOperations(control, capacity::answers);
        jobs = new JobOperations(control, cluster, stamps);
        settings = new SettingsOperations(control);
        upgrades = new UpgradeOperations(control, cluster);
        recovery = new RecoveryOperations(control, local);
        scrubs = new ScrubOperations(control, cluster);
        digests = new DigestOperations(control, local);

        keys = new KeyOperations(control, cluster, local);
        tokens = new TokenOperations(control, security);
        joinTokens = new JoinTokenOperations(control, self, peers, security, issued);
        joins = new JoinOperations(control, local, security, issued);
        witnessCertificates = new WitnessCertificates(control, security);
        sso = new SsoOperations(control, self, security, keys, local::keys);
        locks = new LockOperations(control, self, security.isPresent());
        projects = new ProjectOperations(control);

        contents = new SnapshotContents(control, local.groups(), throttle);
        owners = new OwnerOperations(control, local, peers);
        volumes = new VolumeOperations(control, cluster, owners, keys, unmapping);
        trash = new TrashOperations(control, volumes);
        qos = new QosOperations(control);
        durability = new DurabilityOperations(control, volumes, barriers);
        resizes = new ResizeOperations(control, local, volumes, barriers, contents);

        snapshots = new SnapshotOperations(control, barriers);
        clones = new CloneOperations(control, volumes, barriers);
        schedules = new ScheduleOperations(control);
        imports = new ImportOperations(control, local, volumes, barriers, contents, throttle);

        var mapper = new Mapper(control, unmapping, volumes);
        hosts = new HostOperations(control, unmapping, mapper);
        hostSecrets = new HostSecretOperations(control, keys, hosts);
        hostGroups = new HostGroupOperations(control, unmapping, mapper);
        paths = new PathOperations(control, local, peers);

        repositories = new RepositoryOperations(control, local, peers, keys, access);
        backups = new BackupOperations(control, access);
        policies = new PolicyOperations(control);
        restores = new RestoreOperations(control, volumes, stamps, access);

        mirrorServices =
                new MirrorServices(
                        control,
                        new MirrorCommands(control, barriers, volumes),
                        new PeerClients(control, () -> local.keys().keys(), connector),
                        new PointReader(control, local.groups(), throttle),
                        new ImportWrites(local, env.clock()),
                        throttle);
        pairing = new PairingOperations(control, keys, connector, security);
        mirrors = new MirrorOperations(mirrorServices);
        mirrorPeers = new PeerOperations(mirrorServices);

        health = new HealthOperations(control, cluster, local);
        statistics = new StatisticsOperations(control, local, peers);
        slowest = new SlowestOperations(control, local, peers);
        history = new HistoryOperations(control, local, peers);
        sampler = new Sampler(control, local, statistics::askBriefly, cluster::answers);
        protection = new ProtectionOperations(control);
        eventRecorder = new EventRecorder(control, cluster);
        var courier = new Courier(env.clock(), () -> local.keys().keys(), System.getenv());
        channels = new ChannelOperations(control, keys, courier);
        notifier = new Notifier(control, cluster, local, peers, courier);
    }
}
