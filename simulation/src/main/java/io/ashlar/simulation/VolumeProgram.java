package io.ashlar.simulation;

import io.ashlar.chunkstore.ChunkDevice;
import io.ashlar.common.DeviceId;
import io.ashlar.common.NodeId;
import io.ashlar.common.PgId;
import io.ashlar.common.Shard;
import io.ashlar.common.VolumeId;
import io.ashlar.common.crypt.ClusterKeys;
import io.ashlar.iscsi.login.LoginLimits;
import io.ashlar.iscsi.rules.SessionRules;
import io.ashlar.iscsi.session.SessionLimits;
import io.ashlar.iscsi.session.SessionRegistry;
import io.ashlar.iscsi.session.TargetContext;
import io.ashlar.metadata.planning.Links;
import io.ashlar.replication.BlockGroups;
import io.ashlar.replication.Connectivity;
import io.ashlar.replication.ScrubStatus;
import io.ashlar.simulation.world.SimMetadata;
import io.ashlar.simulation.world.SimProcess;
import io.ashlar.simulation.world.SimTransport;
import io.ashlar.volume.FenceCertificate;
import io.ashlar.volume.HostFencing;
import io.ashlar.volume.VolumeMoves;
import io.ashlar.volume.VolumeService;
import io.ashlar.volume.VolumeSettings;
import io.ashlar.volume.VolumeSnapshots;
import io.ashlar.volume.memory.MemoryBudget;
import io.ashlar.volume.rules.FenceRules;
import io.ashlar.volume.service.VolumeNode;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;

/**
 * The production groups and volumes, assembled as in the daemon; simulated hosts connect to them.
 */
public final class VolumeProgram implements NodeProgram {
    private final ReplicationProgram replication;
    private static final SessionLimits SESSION_LIMITS =
            new SessionLimits(8, 4, 96 * 1024, 10, 3, 3);
    private static final LoginLimits LOGIN_LIMITS =
            new LoginLimits(8_192, 16_384, 8_192, 2, 16_384, 64);
    private static final long SESSIONS_BYTES_MAX = 256 * 1024;

    private final FenceRules rules;
    private final SessionRules sessionRules;
    private final UnaryOperator<VolumeService> frontEnd;

    public VolumeProgram(
            ReplicationProgram replication, FenceRules rules, SessionRules sessionRules) {
        this(replication, rules, sessionRules, UnaryOperator.identity());
    }

    /**
     * @param frontEnd decorates the service that hosts use, for a mutant
     */
    VolumeProgram(
            ReplicationProgram replication,
            FenceRules rules,
            SessionRules sessionRules,
            UnaryOperator<VolumeService> frontEnd) {
        this.frontEnd = frontEnd;
        this.replication = replication;
        this.rules = rules;
        this.sessionRules = sessionRules;
    }

    @Override
    public Running start(
            SimProcess process,
            SimTransport transport,
            SimMetadata metadata,
            List<ChunkDevice> devices,
            Consumer<String> fatal) {
        List<Shard> loops = ReplicationProgram.loops(process);
        Running groups = replication.start(process, transport, metadata, devices, loops, fatal);
        VolumeNode volumes =
                new VolumeNode(
                        process.id(),
                        process.clock(),
                        process.random().split(),
                        byte[]::new,
                        loops,
                        transport,
                        groups.groups(),
                        metadata,
                        () -> ClusterKeys.NONE, // no host here has a secret
                        (Connectivity) groups.groups(),
                        groups::links,
                        () -> 100, // no simulated host queries free space
                        VolumeSettings.defaults(),
                        rules);
        VolumeService service = frontEnd.apply(volumes.service());
        TargetContext target =
                new TargetContext(
                        "iqn.2026-11.io.ashlar:simulation",
                        service,
                        SESSION_LIMITS,
                        LOGIN_LIMITS,
                        new SessionRegistry(),
                        new MemoryBudget(SESSIONS_BYTES_MAX),
                        byte[]::new, // no host here has a secret
                        () -> 0, // no simulated host queries the time
                        sessionRules);
        return new RunningVolumes(process, groups, volumes, service, target);
    }

    private record RunningVolumes(
            SimProcess process,
            Running below,
            VolumeNode node,
            VolumeService service,
            TargetContext target)
            implements Running {
        @Override
        public void begin() {
            below.begin();
            node.start();
        }

        @Override
        public BlockGroups groups() {
            return below.groups();
        }

        @Override
        public Optional<VolumeService> volumes() {
            return Optional.of(service);
        }

        @Override
        public Optional<TargetContext> iscsi() {
            return Optional.of(target);
        }

        @Override
        public Optional<VolumeSnapshots> snapshots() {
            return Optional.of(node.snapshots());
        }

        @Override
        public Optional<HostFencing> fencing() {
            return Optional.of(node.fencing());
        }

        @Override
        public Optional<VolumeMoves> moves() {
            return Optional.of(node.moves());
        }

        @Override
        public void move(VolumeId volume, NodeId to) {
            node.moves()
                    .move(
                            volume,
                            to,
                            process.shard("moves"),
                            result -> process.world().trace("%s to %s: %s", volume, to, result));
        }

        @Override
        public List<FenceCertificate> certificates(VolumeId volume) {
            return node.moves().certificates(volume);
        }

        @Override
        public boolean holdsFullLease(PgId pg) {
            return below.holdsFullLease(pg);
        }

        @Override
        public Optional<DeviceId> readsNear(PgId pg) {
            return below.readsNear(pg);
        }

        @Override
        public boolean isDeaf() {
            return below.isDeaf();
        }

        @Override
        public Links links() {
            return below.links();
        }

        @Override
        public boolean isTeaching() {
            return below.isTeaching();
        }

        @Override
        public Optional<List<ScrubStatus>> scrubs() {
            return below.scrubs();
        }

        @Override
        public String describe() {
            return below.describe();
        }
    }
}
