package io.ashlar.systemtests.power;

import io.ashlar.systemtests.cluster.DevCluster;
import io.ashlar.systemtests.cluster.Program;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.UUID;
import java.util.concurrent.ConcurrentSkipListMap;

/**
 * Servers that can lose power, singly or together. Each node has a disk of its own, so that none
 * flushes for the others, and the kernel's boot id is another one afterwards. Different nodes may
 * be handled by different threads.
 */
public final class Rack implements AutoCloseable {
    private static final String BOOT_ID = "/proc/sys/kernel/random/boot_id";
    private static final Duration TIMEOUT = Duration.ofMinutes(1);

    private final Path directory;
    private final long bytes;
    private final String mountOptions;
    private final Map<Integer, CuttableDisk> disks = new ConcurrentSkipListMap<>();

    /**
     * @param directory the cluster's; its nodes' are where the disks are mounted
     * @param bytes of each disk
     */
    public Rack(Path directory, long bytes, String mountOptions)
            throws IOException, InterruptedException {
        this.directory = directory;
        this.bytes = bytes;
        this.mountOptions = mountOptions;
        // A cluster that an earlier run founded here has lost its disks since.
        Program.run(TIMEOUT, "rm", "-rf", "--one-file-system", directory.toString()).orThrow();
    }

    /** Words before a command that is to see this server's boot id. */
    public List<String> prefix(int node) {
        String script = "mount --bind \"$0\" " + BOOT_ID + " && exec \"$@\"";
        String bootId = bootId(node).toString();
        return List.of("unshare", "--mount", "--propagation", "slave", "sh", "-c", script, bootId);
    }

    private Path bootId(int node) {
        return directory.resolveSibling("boot-id" + node);
    }

    /** For a cluster whose nodes always lose power together, and so can share a boot id. */
    DevCluster.Site site() {
        return new DevCluster.Site(prefix(1), "127.0.0.", 1);
    }

    /** Powers the usual number of servers on. */
    void start() throws IOException, InterruptedException {
        for (int node = 1; node <= DevCluster.NODES; node++) {
            start(node);
        }
    }

    /** Powers a server on, unless it is on. A new server gets an empty disk. */
    public void start(int node) throws IOException, InterruptedException {
        if (!disks.containsKey(node)) {
            Path files = directory.resolveSibling("disk" + node);
            Path mountPoint = directory.resolve("node" + node);
            disks.put(node, new CuttableDisk(files, mountPoint, bytes, mountOptions));
        }
        if (!disks.get(node).isPowered()) {
            Files.writeString(bootId(node), UUID.randomUUID() + "\n");
            disks.get(node).start();
        }
    }

    /**
     * The power goes for all at once; that of disks after that of nodes, which see no error.
     *
     * @param random for what becomes of writes that were not flushed
     */
    List<WriteLog.Replay> cut(SplittableRandom random) throws IOException, InterruptedException {
        processes().forEach(ProcessHandle::destroyForcibly);
        List<WriteLog.Replay> replays = new ArrayList<>();
        for (CuttableDisk disk : disks.values()) {
            replays.add(disk.cut(random));
        }
        return replays;
    }

    /**
     * The nodes, and a command that is still starting them. Nodes outlive that command, and are
     * then known only by their pid files, which a power cut may have left stale or empty.
     */
    private List<ProcessHandle> processes() {
        List<ProcessHandle> started =
                new ArrayList<>(ProcessHandle.current().descendants().toList());
        for (int node : disks.keySet()) {
            String pid = readOrEmpty(directory.resolve("node" + node + "/pid")).split(" ", -1)[0];
            if (pid.matches("\\d+")) {
                ProcessHandle.of(Long.parseLong(pid)).ifPresent(started::add);
            }
        }
        return started.stream().filter(this::belongsToCluster).toList();
    }

    /** {@link ProcessHandle#info} would truncate a node's long command line. */
    private boolean belongsToCluster(ProcessHandle process) {
        return readOrEmpty(Path.of("/proc/" + process.pid() + "/cmdline"))
                .contains(directory.toString());
    }

    private static String readOrEmpty(Path file) {
        try {
            return Files.readString(file);
        } catch (IOException e) {
            return ""; // the process has not started yet, or has ended
        }
    }

    /** Cuts the power of one server, whose node has been killed. */
    public void cut(int node, SplittableRandom random) throws IOException, InterruptedException {
        disks.get(node).cut(random);
    }

    /** Makes the disk of a server hang, or work again. */
    public void setHung(int node, boolean isHung) throws IOException, InterruptedException {
        disks.get(node).setHung(isHung);
    }

    /** Destroys the disk of a server, whose node has been killed. */
    public void remove(int node) throws IOException, InterruptedException {
        CuttableDisk disk = disks.remove(node);
        if (disk != null) {
            disk.close();
        }
    }

    @Override
    public void close() throws IOException, InterruptedException {
        for (int node : disks.keySet()) {
            remove(node);
        }
    }
}
