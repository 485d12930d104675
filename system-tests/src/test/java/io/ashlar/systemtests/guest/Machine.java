package io.ashlar.systemtests.guest;

import io.ashlar.systemtests.cluster.Program;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/**
 * What is particular to one kind of {@link Guest}.
 *
 * @param program words that start QEMU where it is to run
 * @param options of QEMU, beside those that every guest has
 */
public record Machine(List<String> program, List<String> options) {
    /** The mount tag of {@link #withHostFiles}. */
    public static final String HOST_FILES = "host";

    /** A script after which {@code chroot /mnt} runs this machine's programs in the guest. */
    public static final String MOUNT_HOST_FILES =
            """
            modprobe -a 9pnet_virtio 9p
            mount -t 9p -o ro,trans=virtio,cache=loose,msize=512000 %s /mnt
            for directory in dev proc sys run; do mount -o rbind /$directory /mnt/$directory; done
            """
                    .formatted(HOST_FILES);

    private static final Duration BUILD_TIMEOUT = Duration.ofMinutes(10);

    /**
     * After so many seconds QEMU gives a command of a dead path back. Longer than a volume needs
     * for its next owner, or the other path would fail, too.
     */
    private static final int COMMAND_SECONDS = 5;

    /** Boots from its memory, in a {@link Fabric}; its own kernel attaches volumes. */
    public static Machine withInitiator(GuestImage image, Fabric fabric, String initiatorName) {
        return withInitiator(image, fabric, 1, initiatorName);
    }

    /**
     * @param guest which of the fabric's guests it is, counted from 1
     */
    public static Machine withInitiator(
            GuestImage image, Fabric fabric, int guest, String initiatorName) {
        return withInitiator(
                image,
                fabric.prefix(),
                Fabric.tap(guest),
                fabric.guestAddress(guest),
                guest,
                initiatorName);
    }

    /**
     * @param prefix words before a command that runs in the network namespace of {@code tap}
     * @param address with its prefix length
     */
    static Machine withInitiator(
            GuestImage image,
            List<String> prefix,
            String tap,
            String address,
            int guest,
            String initiatorName) {
        List<String> program = new ArrayList<>(prefix);
        program.add("qemu-system-x86_64");
        return new Machine(
                program,
                fromMemory(
                        image,
                        " ashlar.address=%s ashlar.initiator=%s".formatted(address, initiatorName),
                        "-netdev",
                        "tap,id=net0,script=no,downscript=no,ifname=" + tap,
                        "-device",
                        "virtio-net-pci,netdev=net0,romfile=,mac=52:54:00:12:34:5" + guest));
    }

    /** Boots from its memory, without a network, and can read this machine's files over 9P. */
    public static Machine withHostFiles(GuestImage image) {
        return new Machine(List.of("qemu-system-x86_64"), fromMemory(image, "")).andHostFiles();
    }

    /** The same machine, which can also read this machine's files over 9P. */
    public Machine andHostFiles() {
        return and(
                "-virtfs",
                "local,path=/,readonly=on,security_model=none,multidevs=remap,mount_tag="
                        + HOST_FILES);
    }

    /** The same machine with more options of QEMU, which override those that every guest has. */
    public Machine and(String... more) {
        List<String> all = new ArrayList<>(options);
        all.addAll(List.of(more));
        return new Machine(program, all);
    }

    private static List<String> fromMemory(
            GuestImage image, String kernelOptions, String... devices) {
        List<String> options = new ArrayList<>(List.of("-accel", image.accelerator()));
        options.addAll(List.of("-kernel", image.kernel().toString()));
        options.addAll(List.of("-initrd", image.archive().toString()));
        options.add("-append");
        options.add(
                "console=ttyS0 quiet panic=-1 net.ifnames=0 random.trust_cpu=on mitigations=off"
                        + " tsc=reliable nowatchdog audit=0 no_timer_check"
                        + kernelOptions);
        options.addAll(List.of(devices));
        return options;
    }

    /**
     * Boots from a LUN that QEMU's initiator attaches, once by each of these URLs; firmware and
     * boot loader use the first. The guest sees a SCSI disk for each, and the target's own answers.
     */
    public static Machine bootingFrom(List<String> urls, String initiatorName)
            throws IOException, InterruptedException {
        List<String> options = new ArrayList<>();
        options.add("-accel");
        options.add(GuestImage.THREAD_PER_CPU);
        options.add("-iscsi");
        options.add("initiator-name=%s,timeout=%d".formatted(initiatorName, COMMAND_SECONDS));
        for (int path = 0; path < urls.size(); path++) {
            // An adapter for each: while a kernel looks into an error, nothing goes by that
            // adapter.
            options.add("-device");
            options.add("virtio-scsi-pci,id=adapter" + path);
            options.add("-drive");
            options.add(
                    "if=none,id=path%d,format=raw,cache=none,file=%s"
                            .formatted(path, urls.get(path)));
            options.add("-device");
            options.add(
                    "scsi-block,bus=adapter%1$d.0,drive=path%1$d,bootindex=%1$d".formatted(path));
        }
        return new Machine(List.of(newerQemu()), options);
    }

    /** Debian 13's, fetched now if it is not there. */
    private static String newerQemu() throws IOException, InterruptedException {
        Path directory = KernelLab.TARGET.resolve("qemu");
        Program.Result result =
                Program.run(
                        BUILD_TIMEOUT,
                        KernelLab.HOME.resolve("system-tests/src/test/qemu/build").toString(),
                        directory.toString());
        if (result.exitCode() != 0) {
            throw new AssertionError(result.errors().strip());
        }
        System.out.print(result.output());
        return directory.resolve("qemu-system-x86_64").toString();
    }
}
