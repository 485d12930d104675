package io.ashlar.cli.bench;

import io.ashlar.api.Api;
import io.ashlar.api.Call;
import io.ashlar.api.Schemas;
import io.ashlar.cli.client.ClusterClient;
import io.ashlar.cli.common.CliException;
import io.ashlar.cli.common.Waits;
import io.ashlar.common.HostPort;
import io.ashlar.common.Reason;
import io.ashlar.common.load.Initiator;
import io.ashlar.common.load.IscsiInitiator;
import io.ashlar.common.load.NvmeInitiator;
import java.io.IOException;
import java.net.Socket;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A temporary volume for load, mapped only to a temporary host. Both are deleted when this is
 * closed, or when the process gets SIGINT, SIGTERM or SIGHUP.
 */
public final class ScratchVolume implements AutoCloseable {
    private static final String PREFIX = "ashlar-bench-";

    /**
     * The highest LUN. Others get the lowest free one, so this one does not come to name a user's
     * volume if the mapping is removed during a run.
     */
    private static final int LUN = 16_383;

    private static final int CONNECT_MILLIS = 3000;
    private static final Duration DELETE_TIMEOUT = Duration.ofMinutes(1);

    /** A connection to the volume's owner. */
    public record Session(Initiator initiator, int node, HostPort portal) {}

    private final ClusterClient client;
    private final boolean isNvme;
    private final Consumer<String> warnings;
    private final String name;
    private final String host;
    private final Thread hook = new Thread(this::close, "delete-scratch-volume");

    private boolean mayExist;
    private boolean isLeft;
    private volatile boolean isClosed;
    private @Nullable Initiator initiator;

    /**
     * @param isNvme NVMe/TCP instead of iSCSI
     * @param warnings told about what cannot be deleted
     */
    public ScratchVolume(ClusterClient client, boolean isNvme, Consumer<String> warnings) {
        this.client = client;
        this.isNvme = isNvme;
        this.warnings = warnings;
        name = PREFIX + HexFormat.of().toHexDigits(new SecureRandom().nextLong(), 12);
        host = (isNvme ? "nqn" : "iqn") + ".2026-11.io.ashlar:" + name;
        Runtime.getRuntime().addShutdownHook(hook);
    }

    static boolean isScratch(Schemas.Volume volume) {
        return volume.name().matches(PREFIX + "[0-9a-f]{12}");
    }

    public String name() {
        return name;
    }

    /** A signal waits for this, so that nothing is created after the deletion. */
    public synchronized void create(Schemas.CreateVolume.Builder volume) {
        checkOpen();
        mayExist = true;
        try {
            client.send(Api.createVolume(volume.name(name).build()));
        } catch (CliException e) {
            mayExist = !e.isFinalRefusal();
            throw e;
        }
        client.send(Api.createHost(new Schemas.CreateHost(host)));
        client.send(Api.mapVolume(host, name, new Schemas.MapVolume(LUN, null, null, null)));
    }

    private void checkOpen() {
        if (isClosed) {
            throw CliException.failed("interrupted");
        }
    }

    /** Connects to the first portal of the volume's owner that this machine reaches. */
    public Session attach() {
        Schemas.Volume volume = client.call(Api.showVolume(name));
        Schemas.Addresses owner = client.call(Api.showNode(volume.owner())).addresses();
        List<String> portals = isNvme ? owner.nvmePortals() : owner.iscsiPortals();
        if (portals.isEmpty()) {
            throw CliException.failed(
                    "node %s does not serve NVMe/TCP; use --protocol iscsi"
                            .formatted(volume.owner()));
        }
        Schemas.Status status = client.call(Api.showStatus());
        List<String> failures = new ArrayList<>();
        for (String text : portals) {
            HostPort portal = HostPort.parse(text);
            try {
                return new Session(keep(connect(portal, status, volume)), volume.owner(), portal);
            } catch (IOException e) {
                failures.add(portal + " (" + Reason.of(e) + ")");
            }
        }
        throw CliException.failed(
                "cannot connect to node %s at %s; run this on a machine in the hosts' network"
                        .formatted(volume.owner(), String.join(", ", failures)));
    }

    private Initiator connect(HostPort portal, Schemas.Status status, Schemas.Volume volume)
            throws IOException {
        // The initiators would wait half a minute for a portal in another network.
        try (Socket probe = new Socket()) {
            probe.connect(portal.socketAddress(), CONNECT_MILLIS);
        }
        int block = volume.logicalBlockBytes();
        return isNvme
                ? NvmeInitiator.connect(
                        portal.socketAddress(),
                        host,
                        Objects.requireNonNullElse(status.subsystemNqn(), ""),
                        Math.toIntExact(volume.id()),
                        block)
                : new IscsiInitiator(portal.socketAddress(), host, status.target(), LUN, block);
    }

    private synchronized Initiator keep(Initiator connected) {
        initiator = connected;
        if (isClosed) {
            disconnect();
        }
        return connected;
    }

    /** The error for a load that has ended with an exception. */
    public CliException failure(int node, IOException e) {
        return CliException.failed(
                isClosed
                        ? "interrupted"
                        : "the load through node %s ended: %s; see 'ashlar health'"
                                .formatted(node, Reason.of(e)));
    }

    /** Whether {@link #close} has failed to delete the volume or the host. */
    public synchronized boolean isLeft() {
        return isLeft;
    }

    @Override
    public synchronized void close() {
        if (isClosed) {
            return;
        }
        isClosed = true;
        disconnect();
        if (mayExist) {
            delete();
        }
        try {
            Runtime.getRuntime().removeShutdownHook(hook);
        } catch (IllegalStateException _) {
            // The process is exiting.
        }
    }

    private void disconnect() {
        try {
            if (initiator != null) {
                initiator.close();
            }
        } catch (IOException _) {
            // Deleting the volume ends the session too.
        }
    }

    private void delete() {
        long deadline = System.nanoTime() + DELETE_TIMEOUT.toNanos();
        String commands = "'ashlar volume delete %s --now' and ".formatted(name);
        try {
            deleteVolume(deadline);
            commands = "";
            delete(Api.deleteHost(host), deadline);
        } catch (CliException e) {
            isLeft = true;
            warnings.accept(
                    "cannot clean up (%s); run %s'ashlar host delete %s'"
                            .formatted(e.getMessage(), commands, host));
        }
    }

    private void deleteVolume(long deadline) {
        try {
            // The initiator has ended without a logout, so its LUN would stay taken.
            delete(Api.deleteVolume(name, true, false, false).assumeDetached(true), deadline);
        } catch (CliException e) {
            if (!e.isFinalRefusal()) {
                throw e;
            }
            // The cluster lock keeps deleted volumes in the trash.
            delete(Api.deleteVolume(name, false, false, false).assumeDetached(true), deadline);
            warnings.accept("volume %s is in the trash: %s".formatted(name, e.getMessage()));
        }
    }

    /** Retries during a failover. */
    private void delete(Call<?> call, long deadline) {
        while (true) {
            try {
                client.send(call);
                return;
            } catch (CliException e) {
                if (e.hasApiCode("not_found")) {
                    return;
                }
                if (e.isFinalRefusal() || System.nanoTime() - deadline > 0) {
                    throw e;
                }
            }
            Waits.sleep(Duration.ofSeconds(1));
        }
    }
}
