package io.ashlar.systemtests.kubernetes;

import io.ashlar.systemtests.guest.GuestImage;
import io.ashlar.systemtests.guest.GuestWithFiles;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;

/** The Linux guest as a Kubernetes node, with containerd, open-iscsi and multipathd. */
final class WorkerNode {
    /** Without AVX, ERMS and five-level paging, which are slow to emulate. */
    private static final String CPU = "Westmere";

    private static final String MEMORY_MIB = "2048";
    private static final long DISK_BYTES = 2L << 30;

    /** A namespace's hidden path devices are named after their controllers. */
    private static final String WORKING_PATHS =
            """
            shopt -s nullglob
            for path in /sys/class/nvme/nvme*/nvme*c*n*; do
                [ "$(< "$path/../state")" != live ] || echo "$(< "$path/wwid")"
            done
            multipathd show paths raw format '%m %t %T' | sed -n 's/ active ready$//p'
            """;

    private static final String LOGS =
            """
            set +e
            tail -n %1$d /var/log/{containerd,kubelet}.log /var/log/pods/*/*/*.log | cut -c -700
            dmesg | tail -n %1$d
            multipathd show topology
            sed -n /kubelet/p /proc/mounts
            """;

    private final GuestWithFiles guest;
    private final Path kubeconfig;
    private final Path directory;
    private final Path disk;

    /**
     * Boots it, imports the image and starts the kubelet.
     *
     * @param kubeconfig below {@link ControlPlane#TARGET}, like the image
     * @param directory for its disk and its logs
     */
    WorkerNode(GuestWithFiles guest, Path kubeconfig, Path image, Path directory)
            throws IOException, InterruptedException {
        this.guest = guest;
        this.kubeconfig = kubeconfig;
        this.directory = Files.createDirectories(directory);
        disk = directory.resolve("disk");
        try (var file = new RandomAccessFile(disk.toFile(), "rw")) {
            file.setLength(DISK_BYTES);
        }
        boot("'%s/workload.oci.tar' '%s'".formatted(ControlPlane.TARGET, image));
    }

    private void boot(String images) throws IOException, InterruptedException {
        guest.boot(
                GuestImage.withContainerd(),
                directory,
                List.of(ControlPlane.SOURCES, ControlPlane.TARGET),
                "-cpu",
                CPU,
                "-m",
                MEMORY_MIB,
                "-drive",
                "if=virtio,format=raw,cache=unsafe,file=" + disk);
        guest.run(
                "'%s/start-node' '%s/kubelet' '%s' %s"
                        .formatted(
                                ControlPlane.SOURCES, ControlPlane.PROGRAMS, kubeconfig, images));
    }

    /** Only /var/lib survives. */
    void cutPowerAndBoot() throws IOException, InterruptedException {
        keepLogs("before-power-cut.log");
        guest.run("sync"); // The kubelet does not fsync its records of volumes.
        guest.powerOff();
        boot("");
    }

    void keepLogs(String fileName) throws IOException, InterruptedException {
        Files.writeString(directory.resolve(fileName), logs(2000));
    }

    /** The number of working paths of each NVMe namespace and multipath map. */
    List<Long> workingPaths() throws IOException, InterruptedException {
        return List.copyOf(
                guest.run(WORKING_PATHS)
                        .lines()
                        .collect(Collectors.groupingBy(device -> device, Collectors.counting()))
                        .values());
    }

    /** The block devices and mounts of volumes. */
    List<String> volumeResources() throws IOException, InterruptedException {
        return guest.run(
                        "ls /sys/block | sed -E '/^(loop|vda)/d'; losetup --all; sed -n '/kubernetes.io.csi/p' /proc/mounts")
                .lines()
                .toList();
    }

    /** Runs a command with a container's mounts. {@code kubectl exec} takes seconds here. */
    String runInContainer(String containerId, String command)
            throws IOException, InterruptedException {
        String task =
                containerId.replace(
                        "containerd://", "/run/containerd/io.containerd.runtime.v2.task/k8s.io/");
        return guest.run(
                "PATH=/bin nsenter -t $(< %s/init.pid) -m -p -- %s".formatted(task, command));
    }

    void killContainer(String containerId) throws IOException, InterruptedException {
        guest.run(
                "ctr --namespace k8s.io tasks kill --signal KILL "
                        + containerId.replace("containerd://", ""));
    }

    String logs(int linesEach) throws IOException, InterruptedException {
        return guest.run(LOGS.formatted(linesEach));
    }
}
