package io.ashlar.simulation;

import io.ashlar.chunkstore.ChunkDevice;
import io.ashlar.common.crypt.ClusterKeys;
import io.ashlar.iscsi.login.LoginLimits;
import io.ashlar.iscsi.rules.SessionRules;
import io.ashlar.iscsi.session.SessionLimits;
import io.ashlar.iscsi.session.SessionRegistry;
import io.ashlar.iscsi.session.TargetContext;
import io.ashlar.simulation.world.SimMetadata;
import io.ashlar.simulation.world.SimProcess;
import io.ashlar.simulation.world.SimShard;
import io.ashlar.simulation.world.SimTransport;
import io.ashlar.volume.VolumeService;
import io.ashlar.volume.VolumeSettings;
import io.ashlar.volume.memory.MemoryBudget;
import io.ashlar.volume.rules.FenceRules;
import io.ashlar.volume.service.VolumeNode;
import java.util.List;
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
    public boolean limitsChangeRecords() {
        return replication.limitsChangeRecords();
    }

    @Override
    public Running start(
            SimProcess process,
            SimTransport transport,
            SimMetadata metadata,
            List<ChunkDevice> devices,
            Consumer<String> fatal) {
        List<SimShard> loops = ReplicationProgram.loops(process);
        ReplicationProgram.RunningGroups groups =
                replication.start(process, transport, metadata, devices, loops, fatal);
        VolumeNode volumes =
                new VolumeNode(
                        process.id(),
                        process.clock(),
                        process.random().split(),
                        byte[]::new,
                        List.copyOf(loops),
                        transport,
                        groups.groups(),
                        metadata,
                        () -> ClusterKeys.NONE, // no host here has a secret
                        groups.node(),
                        groups::links,
                        () -> 100, // no simulated host queries free space
                        VolumeSettings.defaults(),
                        rules);
        loops.forEach(loop -> loop.afterEachTask(volumes::checkInvariants));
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
        return groups.serving(new Volumes(volumes, target));
    }
}
