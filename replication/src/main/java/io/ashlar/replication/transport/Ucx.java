package io.ashlar.replication.transport;

import io.ashlar.common.Check;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.openucx.jucx.UcxException;
import org.openucx.jucx.ucp.UcpContext;
import org.openucx.jucx.ucp.UcpParams;

/**
 * UCX as this process may use it: a context for each configured medium, each limited to that
 * medium. UCX's own TCP transport and its listeners are never used. Safe for use by any thread.
 */
public final class Ucx implements AutoCloseable {
    static final String NOT_ENCRYPTING =
            "UCX does not encrypt, so both nodes need 'encryptData: false'";

    /** A UCX transport medium. */
    public enum Medium {
        /** Shared memory. */
        SHM,
        /** InfiniBand or RoCE, with reliable connections. */
        RDMA;

        long bit() {
            return 1L << ordinal();
        }
    }

    /** UCX cannot be used. */
    public static final class Unavailable extends RuntimeException {
        Unavailable(String reason) {
            super(reason);
        }

        /** The problem, and the remedy if there is one. */
        public String reason() {
            return String.valueOf(getMessage());
        }
    }

    private final Map<Medium, UcpContext> contexts = new EnumMap<>(Medium.class);
    private final Set<UcxWorker> workers = ConcurrentHashMap.newKeySet();
    private final String host;

    private Ucx(String host) {
        this.host = host;
    }

    /**
     * Loads UCX, and opens the media; at least one.
     *
     * @param device the only RDMA port to use, such as {@code mlx5_0:1}
     * @throws Unavailable if the library or the device is missing
     */
    public static Ucx open(boolean usesSharedMemory, Optional<String> device) {
        return open(usesSharedMemory, device, thisHost());
    }

    static Ucx open(boolean usesSharedMemory, Optional<String> device, String host) {
        Check.argument(usesSharedMemory || device.isPresent(), "no medium");
        if (!EventLoops.EPOLL) {
            throw new Unavailable("UCX needs Netty's epoll library; use Linux on x86-64 or ARM64");
        }
        device.ifPresent(Ucx::checkDevice);
        UcxLibrary.load(device.isPresent());
        Ucx ucx = new Ucx(host);
        try {
            if (usesSharedMemory) {
                // Not "posix": it opens the peer's segment by the number of a descriptor, which
                // the peer may have reused for a data file by then.
                ucx.contexts.put(Medium.SHM, new UcpContext(parameters("sysv")));
            }
            if (device.isPresent()) {
                // Links have their own heartbeats. With UCX's keepalive, UCX 1.13 fails an
                // assertion when an endpoint is closed before the peer has answered.
                UcpParams rdma =
                        parameters("rc")
                                .setConfig("NET_DEVICES", device.get())
                                .setConfig("KEEPALIVE_INTERVAL", "inf");
                ucx.contexts.put(Medium.RDMA, new UcpContext(rdma));
            }
            return ucx;
        } catch (UcxException e) {
            ucx.close();
            throw new Unavailable(
                    "UCX does not start ("
                            + e.getMessage()
                            + "); check that 'ucx_info -d' lists "
                            + device.orElse("sysv")
                            + " for this user");
        }
    }

    private static UcpParams parameters(String transport) {
        return new UcpParams()
                .requestAmFeature()
                .requestWakeupFeature()
                .setMtWorkersShared(true)
                .setConfig("TLS", transport)
                .setConfig("SOCKADDR_TLS_PRIORITY", "")
                .setConfig("MAX_EAGER_RAILS", "1");
    }

    private static void checkDevice(String device) {
        if (!Files.isDirectory(Path.of("/sys/class/infiniband", device.replace(":", "/ports/")))) {
            throw new Unavailable(
                    "there is no RDMA port " + device + "; name one that 'rdma link' lists");
        }
        if (!Files.isDirectory(Path.of("/dev/infiniband"))) {
            throw new Unavailable(
                    "/dev/infiniband is missing; load the module ib_uverbs before the node starts");
        }
    }

    /** The network namespace matters because UCX wakes a peer through an abstract Unix socket. */
    private static String thisHost() {
        try {
            StringBuilder host =
                    new StringBuilder(
                            Files.readString(Path.of("/proc/sys/kernel/random/boot_id")).strip());
            for (String namespace : List.of("ipc", "net", "pid")) {
                host.append(' ')
                        .append(Files.readSymbolicLink(Path.of("/proc/self/ns", namespace)));
            }
            return host.toString();
        } catch (IOException e) {
            throw new Unavailable("UCX needs " + e.getMessage() + "; mount /proc");
        }
    }

    /** Equal for processes that can use shared memory with each other. */
    String host() {
        return host;
    }

    /** The configured media, as bits. */
    long media() {
        return contexts.keySet().stream().mapToLong(Medium::bit).sum();
    }

    /**
     * Returns the best medium that both ends support.
     *
     * @throws Unavailable if there is none
     */
    Medium choose(long peerMedia, String peerHost) {
        long common = media() & peerMedia;
        if ((common & Medium.SHM.bit()) != 0 && host.equals(peerHost)) {
            return Medium.SHM;
        }
        if ((common & Medium.RDMA.bit()) != 0) {
            return Medium.RDMA;
        }
        throw new Unavailable("the nodes share no memory, and not both have 'ucx.device'");
    }

    /**
     * The medium that the peer has chosen.
     *
     * @throws Unavailable if it was not offered
     */
    Medium accepted(long bit) {
        return contexts.keySet().stream()
                .filter(medium -> medium.bit() == bit)
                .findAny()
                .orElseThrow(() -> new Unavailable("the peer chose the unknown medium " + bit));
    }

    /**
     * Called on the shard.
     *
     * @throws Unavailable if UCX lacks the resources
     */
    UcxWorker newWorker(
            Medium medium,
            EventLoopShard shard,
            int slots,
            int slotBytes,
            UcxWorker.Listener listener) {
        UcxWorker worker = new UcxWorker(shard, listener, workers::remove);
        workers.add(worker);
        try {
            worker.open(Objects.requireNonNull(contexts.get(medium)), slots, slotBytes);
            return worker;
        } catch (UcxException e) {
            worker.close();
            throw new Unavailable(
                    "UCX cannot create a worker ("
                            + e.getMessage()
                            + "); check the limits on locked and shared memory");
        }
    }

    /** The workers that are open. */
    List<UcxWorker> workers() {
        return List.copyOf(workers);
    }

    /** To be called after the transport is closed. */
    @Override
    public void close() {
        Check.argument(workers.isEmpty(), "%s UCX workers are open", workers.size());
        contexts.values().forEach(UcpContext::close);
        contexts.clear();
    }
}
