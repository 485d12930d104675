package io.ashlar.systemtests.deploy;

import io.ashlar.systemtests.cluster.Forks;
import io.ashlar.systemtests.cluster.Program;
import io.ashlar.systemtests.cluster.TestNetworks;
import io.ashlar.systemtests.cluster.Waiting;
import io.ashlar.systemtests.guest.GuestImage;
import io.ashlar.systemtests.packages.Packages;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Fresh Debian servers with systemd and sshd, each in a container and a network namespace of its
 * own on 203.0.113.0/24, where this process has the address 1. They reach each other over IPv6 too.
 * Their disks are loop devices.
 */
final class Servers implements AutoCloseable {
    private static final Duration TIMEOUT = Duration.ofMinutes(5);
    private static final Path SCRIPTS = Packages.HOME.resolve("system-tests/src/test/servers");
    private static final String NETWORK = "203.0.113.";

    /** Where the servers reach this process. */
    static final String TEST_ADDRESS = NETWORK + 1;

    private static final String SWITCH = "ashlar-sw-" + ProcessHandle.current().pid();

    /** In a container, systemd ignores the disks in /etc/fstab. */
    private static final String MOUNT_AT_BOOT =
            """
            cat > /etc/systemd/system/mount-disks.service << END
            [Unit]
            Before=ashlar.service
            [Service]
            Type=oneshot
            ExecStart=/bin/mount -a
            [Install]
            WantedBy=multi-user.target
            END
            systemctl enable mount-disks
            """;

    /** EXT4_IOC_SHUTDOWN, without a flush of the log or the data. */
    private static final String SHUT_DOWN_EXT4 =
            "import fcntl, os, sys; fcntl.ioctl(os.open(sys.argv[1], 0), 0x8004587D, (2).to_bytes(4, sys.byteorder))";

    /** A booted server, with the block devices that it sees. */
    record Server(String name, String address, Path root, List<String> disks) {
        String ipv6Address() {
            return ipv6(address);
        }
    }

    private interface Step {
        void run() throws IOException, InterruptedException;
    }

    private final Path image =
            Path.of(System.getProperty("ashlar.servers", Packages.TARGET + "/servers"));
    private final Path directory = Forks.path("deploy");
    private final Deque<Step> cleanUp = new ArrayDeque<>();
    private final Map<Server, List<String>> commands = new HashMap<>();
    private final Map<Server, Process> machines = new HashMap<>();

    private static String ipv6(String address) {
        return address.replace(NETWORK, "2001:db8::");
    }

    /** Makes the network and an SSH key. */
    void prepare() throws IOException, InterruptedException {
        run(SCRIPTS.resolve("build").toString(), image.toString());
        run("rm", "-rf", "--one-file-system", directory.toString());
        Files.createDirectories(directory);
        run("ssh-keygen", "-q", "-t", "ed25519", "-N", "", "-f", key().toString());
        makeNetwork();
    }

    /** Like {@link #prepare}, but {@link #boot} then uses the disks that were saved. */
    void restore(Path saved) throws IOException, InterruptedException {
        copy(saved, directory);
        makeNetwork();
    }

    /** Powers all servers off, and copies their system and data disks. */
    void closeAndSave(Path saved) throws IOException, InterruptedException {
        for (Server server : machines.keySet()) {
            mountDisksAtBoot(server);
        }
        close();
        copy(directory, saved);
    }

    private static void copy(Path from, Path to) throws IOException, InterruptedException {
        run("rm", "-rf", "--one-file-system", to.toString());
        run("cp", "-a", "--sparse=always", from.toString(), to.toString());
    }

    private void makeNetwork() throws IOException, InterruptedException {
        TestNetworks.requireNoDefaultRoute();
        namespace(SWITCH);
        ip("-n " + SWITCH + " link add bridge0 type bridge");
        ip("-n " + SWITCH + " link set bridge0 up");
        String link = "ashd" + ProcessHandle.current().pid();
        ip("link add " + link + " type veth peer name test netns " + SWITCH);
        ip("-n " + SWITCH + " link set test master bridge0 up");
        ip("addr add " + TEST_ADDRESS + "/27 dev " + link);
        ip("link set " + link + " up");
    }

    Path directory() {
        return directory;
    }

    private Path key() {
        return directory.resolve("key");
    }

    List<String> sshOptions() {
        return List.of(
                "-F/dev/null",
                "-i" + key(),
                "-oStrictHostKeyChecking=no",
                "-oUserKnownHostsFile=/dev/null",
                "-oKexAlgorithms=curve25519-sha256", // the default takes 0.2 s of CPU time
                "-oCiphers=aes128-gcm@openssh.com", // the cheapest for copying the package
                "-oLogLevel=error");
    }

    private Path install(String name) throws IOException, InterruptedException {
        Path root = directory.resolve(name);
        if (Files.exists(root)) {
            return root;
        }
        run("cp", "-a", image.resolve("root").toString(), root.toString());
        Path ssh = Files.createDirectories(root.resolve("root/.ssh"));
        Files.copy(directory.resolve("key.pub"), ssh.resolve("authorized_keys"));
        Files.writeString(root.resolve("etc/hostname"), name + "\n");
        // The playbooks would spend a minute on refreshing an older index, without a mirror.
        Files.createFile(root.resolve("var/lib/apt/periodic/update-success-stamp"));
        return root;
    }

    /** Returns when it answers over SSH. */
    Server boot(String name, int number, int diskCount) throws IOException, InterruptedException {
        Path root = install(name);
        String namespace = "ashlar-" + name + "-" + ProcessHandle.current().pid();
        String address = NETWORK + (10 + number);
        namespace(namespace);
        ip("-n " + SWITCH + " link add " + name + " type veth peer name eth0 netns " + namespace);
        ip("-n " + SWITCH + " link set " + name + " master bridge0 up");
        ip("-n " + namespace + " addr add " + address + "/24 dev eth0");
        ip("-n " + namespace + " addr add " + ipv6(address) + "/64 dev eth0 nodad");
        ip("-n " + namespace + " link set eth0 up");
        ip("-n " + namespace + " link set lo up");

        List<String> disks = new ArrayList<>();
        for (int i = 0; i < diskCount; i++) {
            String file = directory.resolve(name + "-" + i + ".img").toString();
            run("truncate", "-s", "8G", file);
            String disk = run("losetup", "--find", "--show", "--direct-io=on", file).strip();
            cleanUp.push(() -> run("losetup", "--detach", disk));
            disks.add(disk);
        }

        List<String> command =
                new ArrayList<>(List.of(SCRIPTS + "/boot", root.toString(), namespace));
        command.addAll(disks);
        return start(new Server(name, address, root, disks), command);
    }

    /**
     * The same system under QEMU with Debian's kernel, which has iSCSI and NVMe initiators. Besides
     * its root disk it has a foreign disk on two paths. It has no IPv6 address, and {@link
     * Server#root} shows only its initial files.
     */
    Server bootVirtualMachine(String name, int number) throws IOException, InterruptedException {
        GuestImage guest = GuestImage.get();
        Path root = install(name);
        String disk = directory.resolve(name + ".img").toString();
        run("mkfs.ext4", "-q", "-L", "system", "-d", root.toString(), disk, "2G");
        tap(name);

        String address = NETWORK + (10 + number);
        String options =
                """
                ip netns exec %s qemu-system-x86_64 -machine q35 -accel %s -cpu max -smp 2 -m 1024
                -nodefaults -no-user-config -display none -serial stdio -device virtio-rng-pci
                -netdev tap,id=net0,script=no,downscript=no,ifname=%s -device virtio-net-pci,netdev=net0,romfile=
                -device virtio-scsi-pci -device scsi-hd,drive=system
                -blockdev null-co,node-name=a,read-zeroes=on -device scsi-hd,drive=a,wwn=0x5000000000000001
                -blockdev null-co,node-name=b,read-zeroes=on -device scsi-hd,drive=b,wwn=0x5000000000000001
                """;
        List<String> command =
                new ArrayList<>(
                        List.of(
                                options.formatted(SWITCH, guest.accelerator(), name)
                                        .strip()
                                        .split("\\s+")));
        command.addAll(List.of("-drive", "if=none,id=system,format=raw,cache=unsafe,file=" + disk));
        command.addAll(
                List.of(
                        "-kernel",
                        guest.kernel().toString(),
                        "-initrd",
                        guest.archive().toString()));
        command.add("-append");
        command.add(
                "console=ttyS0 quiet net.ifnames=0 random.trust_cpu=on mitigations=off tsc=reliable nowatchdog audit=0"
                        + " ashlar.system=system ashlar.address="
                        + address
                        + "/24");
        return start(new Server(name, address, root, List.of()), command);
    }

    private static void tap(String name) throws IOException, InterruptedException {
        ip("-n " + SWITCH + " tuntap add " + name + " mode tap");
        ip("-n " + SWITCH + " link set " + name + " master bridge0 up");
    }

    /** Sets the MTU of a server's interface, and that of its switch port. */
    void setMtu(Server server, int own, int switchPort) throws IOException, InterruptedException {
        ip("-n " + SWITCH + " link set " + server.name() + " mtu " + switchPort);
        ssh(server, "ip link set eth0 mtu " + own).orThrow();
    }

    /** Limits the writes per second to a server's disk, until the result is closed. */
    Closeable throttle(Server server, String disk, int perSecond) throws IOException {
        String device =
                Files.readString(Path.of("/sys/block", disk.replace("/dev/", ""), "dev")).strip();
        Path first = Path.of("/sys/fs/cgroup/blkio/blkio.throttle.write_iops_device");
        if (Files.exists(first)) {
            Files.writeString(first, device + " " + perSecond);
            return () -> Files.writeString(first, device + " 0");
        }
        // With cgroup v2, the limit is on the top-level group of the server's processes.
        long pid = machines.get(server).descendants().findFirst().orElseThrow().pid();
        String group =
                Files.readString(Path.of("/proc/" + pid + "/cgroup")).strip().split("/", -1)[1];
        Path second = Path.of("/sys/fs/cgroup", group, "io.max");
        Files.writeString(second, device + " wiops=" + perSecond);
        return () -> Files.writeString(second, device + " wiops=max");
    }

    /** Makes all further I/O to a server's disk fail. */
    void breakDisk(String disk) throws IOException, InterruptedException {
        String file = run("losetup", "--noheadings", "--output", "BACK-FILE", disk).strip();
        run("truncate", "-s", "0", file);
        run("losetup", "--set-capacity", disk);
    }

    /**
     * Its link goes down, its data disks lose what is not flushed, and its processes are killed.
     */
    void cutPower(Server server, String... mountPoints) throws IOException, InterruptedException {
        mountDisksAtBoot(server);
        ip("-n " + SWITCH + " link set " + server.name() + " down");
        Process machine = machines.get(server);
        ProcessHandle init =
                machine.descendants()
                        .filter(process -> process.info().command().orElse("").endsWith("/systemd"))
                        .findFirst()
                        .orElseThrow();
        for (String mountPoint : mountPoints) {
            run("python3", "-c", SHUT_DOWN_EXT4, "/proc/" + init.pid() + "/root" + mountPoint);
        }
        init.destroyForcibly();
        Waiting.until(server.name() + " is off", TIMEOUT, () -> !machine.isAlive());
    }

    private void mountDisksAtBoot(Server server) throws IOException, InterruptedException {
        ssh(server, MOUNT_AT_BOOT).orThrow();
    }

    void powerOff(Server server) throws IOException, InterruptedException {
        ssh(server, "systemctl poweroff"); // the connection may end first
        Waiting.until(server.name() + " is off", TIMEOUT, () -> !machines.get(server).isAlive());
    }

    void powerOn(Server server) throws IOException, InterruptedException {
        ip("-n " + SWITCH + " link set " + server.name() + " up");
        start(server, commands.get(server));
    }

    private Server start(Server server, List<String> command)
            throws IOException, InterruptedException {
        Path log = directory.resolve(server.name() + ".log");
        Process machine = Program.start(Map.of(), command, log, log);
        commands.put(server, command);
        machines.put(server, machine);
        cleanUp.push(() -> {
            machine.destroy(); // powers it off
            if (!machine.waitFor(Duration.ofMinutes(2))) {
                Program.end(machine);
            }
        });
        Waiting.until(
                server.name() + " is up",
                TIMEOUT,
                () -> ssh(server, "true").exitCode() == 0,
                () -> Files.readString(log));
        return server;
    }

    Program.Result ssh(Server server, String script) throws IOException, InterruptedException {
        List<String> command = new ArrayList<>(List.of("ssh"));
        command.addAll(sshOptions());
        command.addAll(List.of("root@" + server.address, script));
        return Program.run(TIMEOUT, Map.of(), command);
    }

    private void namespace(String name) throws IOException, InterruptedException {
        ip("netns add " + name);
        cleanUp.push(() -> ip("netns del " + name));
    }

    private static void ip(String arguments) throws IOException, InterruptedException {
        run(("ip " + arguments).split(" "));
    }

    private static String run(String... command) throws IOException, InterruptedException {
        return Program.run(TIMEOUT, command).orThrow().output();
    }

    @Override
    public void close() throws IOException, InterruptedException {
        while (!cleanUp.isEmpty()) {
            cleanUp.pop().run();
        }
    }
}
