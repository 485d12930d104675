package io.ashlar.simulation.workload;

import io.ashlar.common.NodeId;
import io.ashlar.common.VolumeId;
import io.ashlar.metadata.hosts.HostCommand;
import io.ashlar.metadata.hosts.Mapping;
import io.ashlar.simulation.check.Violation;
import io.ashlar.simulation.world.SimControlLog;
import io.ashlar.simulation.world.SimRandom;
import io.ashlar.simulation.world.SimWorld;
import io.ashlar.volume.HostFencing;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * An administrator who moves one volume from host to host, and the check of invariant F6.
 *
 * <p>A <em>tenure</em> lasts from the confirmed unmap of one host until the next unmap is
 * submitted. Within it, only the mapped host's commands succeed, and it reads no change that it has
 * not made itself.
 */
public final class Remapper {
    private static final Duration FENCE_TIMEOUT = Duration.ofSeconds(2);
    private static final long NO_TENURE = -1;

    /** A node's interface to fencing, and the executor for its answers. */
    public record Endpoint(HostFencing fencing, Executor executor) {}

    /**
     * The state in which a command was sent.
     *
     * @param lastRead what the mapped host had last read in this tenure; null if nothing
     * @param hasWritten whether one of its writes in this tenure had been acknowledged
     */
    record Sent(long tenure, @Nullable Long lastRead, boolean hasWritten) {}

    private final SimWorld world;
    private final SimRandom random;
    private final SimControlLog log;
    private final VolumeId volume;
    private final List<NodeId> hosts;
    private final Supplier<Optional<Endpoint>> endpoints;
    private long tenures;
    private boolean isFencing;
    private long attempts;
    private @Nullable Long lastRead;
    private boolean hasWritten;
    private long tenuresWithWrites;

    /**
     * @param volume mapped to no host
     * @param endpoints a node that is up, if there is one
     */
    public Remapper(
            SimWorld world,
            SimControlLog log,
            VolumeId volume,
            List<NodeId> hosts,
            Supplier<Optional<Endpoint>> endpoints) {
        this.world = world;
        this.random = world.random().split();
        this.log = log;
        this.volume = volume;
        this.hosts = hosts;
        this.endpoints = endpoints;
    }

    public void start() {
        hosts.forEach(host -> log.applySurely(new HostCommand.CreateHost(host.toString())));
        mapNext();
    }

    /** Shows that a run made progress. */
    public long tenuresWithWrites() {
        return tenuresWithWrites;
    }

    private NodeId tenant() {
        return hosts.get((int) (tenures % hosts.size()));
    }

    private void mapNext() {
        tenures++;
        isFencing = false;
        lastRead = null;
        hasWritten = false;
        world.trace("%s is mapped to %s", volume, tenant());
        log.applySurely(
                log.assumingDetached(
                        new HostCommand.MapVolume(new Mapping(tenant().toString(), volume, -1))));
        world.after(random.between(200 * SimWorld.MILLI, 1_500 * SimWorld.MILLI), this::unmap);
    }

    private void unmap() {
        isFencing = true;
        world.trace("%s is unmapped from %s", volume, tenant());
        log.applySurely(new HostCommand.UnmapVolume(tenant().toString(), volume));
        fence();
    }

    /** Retries on another node until one confirms; a node that dies never answers. */
    private void fence() {
        long attempt = ++attempts;
        long tenure = tenures;
        endpoints
                .get()
                .ifPresent(node ->
                        node.fencing()
                                .fenceUnmapped(
                                        volume,
                                        FENCE_TIMEOUT,
                                        node.executor(),
                                        isFenced -> {
                                            if (isFenced && tenure == tenures) {
                                                mapNext();
                                            }
                                        }));
        world.after(
                FENCE_TIMEOUT.toNanos(),
                () -> {
                    if (isFencing && attempt == attempts) {
                        fence();
                    }
                });
    }

    Sent now() {
        return new Sent(isFencing ? NO_TENURE : tenures, lastRead, hasWritten);
    }

    /** Whether a successful command was sent and answered in the current tenure. */
    private boolean checkHost(NodeId host, String action, Sent sent) {
        if (isFencing || sent.tenure() != tenures) {
            return false;
        }
        if (!host.equals(tenant())) {
            throw new Violation("F6", host + " " + action + " after its unmap was confirmed");
        }
        return true;
    }

    void onWritten(NodeId host, long value, Sent sent) {
        if (checkHost(host, "wrote " + value, sent) && !hasWritten) {
            hasWritten = true;
            tenuresWithWrites++;
        }
    }

    void onRead(NodeId host, long value, Sent sent) {
        if (!checkHost(host, "read " + value, sent)) {
            return;
        }
        Long before = sent.lastRead();
        boolean isOwn = value >>> 32 == host.value();
        if (!isOwn && (sent.hasWritten() || (before != null && before != value))) {
            throw new Violation(
                    "F6", host + " read " + value + ", a late write of a host that was unmapped");
        }
        lastRead = value;
    }
}
