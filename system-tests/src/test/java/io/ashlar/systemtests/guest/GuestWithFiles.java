package io.ashlar.systemtests.guest;

import io.ashlar.systemtests.cluster.DevCluster;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/**
 * A network for a cluster, and a Linux guest in it that runs programs from directories of this
 * machine. Needs root. Not thread-safe.
 */
public final class GuestWithFiles implements AutoCloseable {
    private static final Duration TIMEOUT = Duration.ofMinutes(5);

    private final Fabric fabric;
    private Guest guest;

    /** Creates only the network. */
    public GuestWithFiles() throws IOException, InterruptedException {
        fabric = new Fabric();
    }

    public DevCluster.Site nodes() {
        return fabric.nodes();
    }

    /**
     * Boots the guest, and mounts each directory read-only at the same path.
     *
     * @param logs for the guest's console
     */
    public void boot(Path logs, List<Path> directories) throws IOException, InterruptedException {
        boot(GuestImage.get(), logs, directories);
    }

    /** The same with another image, and more options of QEMU. */
    public void boot(GuestImage image, Path logs, List<Path> directories, String... qemuOptions)
            throws IOException, InterruptedException {
        Machine plain = Machine.withInitiator(image, fabric, KernelLab.INITIATOR).and(qemuOptions);
        List<String> options = new ArrayList<>(plain.options());
        StringBuilder mounts = new StringBuilder("modprobe -a 9pnet_virtio 9p\n");
        for (int i = 0; i < directories.size(); i++) {
            Path directory = directories.get(i);
            options.add("-virtfs");
            options.add(
                    "local,path=%s,readonly=on,security_model=none,mount_tag=files%d"
                            .formatted(directory, i));
            mounts.append(
                    """
                    mkdir -p '%2$s'
                    mount -t 9p -o ro,trans=virtio,cache=loose,msize=512000 files%1$d '%2$s'
                    """
                            .formatted(i, directory));
        }
        guest = new Guest(new Machine(plain.program(), options), logs);
        run(mounts.toString());
    }

    /** Runs a bash script, and returns its output. Fails if one of its commands does. */
    public String run(String script) throws IOException, InterruptedException {
        return guest.run(TIMEOUT, "set -eo pipefail\n" + script).orThrow().output().strip();
    }

    public void powerOff() throws IOException, InterruptedException {
        if (guest != null) {
            guest.close();
            guest = null;
        }
    }

    @Override
    public void close() throws IOException, InterruptedException {
        try (Fabric closedLast = fabric) {
            powerOff();
        }
    }
}
