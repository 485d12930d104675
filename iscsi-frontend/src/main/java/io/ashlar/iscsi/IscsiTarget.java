package io.ashlar.iscsi;

import io.ashlar.common.NodeId;
import io.ashlar.common.crypt.Nonces;
import io.ashlar.common.time.WallClock;
import io.ashlar.iscsi.login.LoginLimits;
import io.ashlar.iscsi.rules.SessionRules;
import io.ashlar.iscsi.session.SessionLimits;
import io.ashlar.iscsi.session.SessionRegistry;
import io.ashlar.iscsi.session.TargetContext;
import io.ashlar.iscsi.transport.IscsiServer;
import io.ashlar.volume.AssociationId;
import io.ashlar.volume.VolumeService;
import io.ashlar.volume.memory.MemoryBudget;
import io.ashlar.volume.transport.TransportLoops;
import java.net.InetSocketAddress;
import java.util.List;

/**
 * A node's iSCSI target, serving the volumes of a {@link VolumeService}. Safe for use by any
 * thread.
 */
public final class IscsiTarget implements AutoCloseable {
    /** MaxRecvDataSegmentLength that we declare, bytes. */
    private static final int SEGMENT_BYTES_MAX = 256 * 1024;

    /** MaxBurstLength that we offer: one R2T for most writes, bytes. */
    private static final int BURST_BYTES_MAX = 1024 * 1024;

    /** FirstBurstLength that we offer: writes up to this size need no R2T, bytes. */
    private static final int FIRST_BURST_BYTES_MAX = 256 * 1024;

    private static final int OUTSTANDING_R2T_MAX = 8;
    private static final int TEXT_BYTES_MAX = 64 * 1024;
    private static final int LOGIN_REQUESTS_MAX = 64;
    private static final int IMMEDIATE_COMMANDS_MAX = 16;

    private final IscsiServer server;
    private final TargetContext target;

    private IscsiTarget(IscsiServer server, TargetContext target) {
        this.server = server;
        this.target = target;
    }

    /**
     * Binds the portals and starts serving. Logins are rejected until the volumes are ready.
     *
     * @param budget shared by all of the node's front ends
     * @throws IllegalStateException if an address cannot be bound, with the remedy
     */
    public static IscsiTarget start(
            IscsiTargetConfig config,
            VolumeService volumes,
            MemoryBudget budget,
            TransportLoops loops) {
        IscsiLimits limits = config.limits();
        TargetContext target =
                new TargetContext(
                        config.targetName(),
                        volumes,
                        new SessionLimits(
                                limits.commandWindow(),
                                IMMEDIATE_COMMANDS_MAX,
                                limits.inFlightBytesMax(),
                                limits.loginSeconds(),
                                limits.idleSeconds(),
                                limits.answerSeconds()),
                        new LoginLimits(
                                SEGMENT_BYTES_MAX,
                                BURST_BYTES_MAX,
                                FIRST_BURST_BYTES_MAX,
                                OUTSTANDING_R2T_MAX,
                                TEXT_BYTES_MAX,
                                LOGIN_REQUESTS_MAX),
                        new SessionRegistry(),
                        budget,
                        Nonces.system(),
                        WallClock.system(),
                        SessionRules.ALL);
        IscsiServer server =
                IscsiServer.start(
                        loops,
                        config.portals(),
                        target,
                        limits.connectionsMax(),
                        limits.halfOpenMax(),
                        limits.halfOpenPerSourceMax());
        return new IscsiTarget(server, target);
    }

    /** The first portal; its port is the real one if 0 was configured. */
    public InetSocketAddress address() {
        return server.addresses().getFirst();
    }

    /** Returns the current normal sessions, in no particular order. */
    public List<AssociationId> associations() {
        NodeId node = target.volumes().localNode();
        return target.sessions().identities().stream()
                .map(login -> new AssociationId(login.initiatorName(), login.initiatorPort(), node))
                .toList();
    }

    /**
     * Stops listening, and closes all sessions after notifying their initiators. The loops keep
     * running.
     */
    @Override
    public void close() {
        server.close();
    }
}
