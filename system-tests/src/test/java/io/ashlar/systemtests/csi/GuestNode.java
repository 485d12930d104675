package io.ashlar.systemtests.csi;

import io.ashlar.csi.v1.NodeGrpc;
import io.ashlar.systemtests.cluster.Program;
import io.ashlar.systemtests.guest.GuestImage;
import io.ashlar.systemtests.guest.GuestWithFiles;
import io.grpc.ManagedChannel;
import io.grpc.ManagedChannelBuilder;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The node service in a Linux guest without any of Ashlar's host files. A chroot with this
 * machine's programs stands in for its container.
 */
final class GuestNode implements AutoCloseable {
    static final String ID = "node:guest";

    private static final String UNPACK_TOOLS =
            """
            for package in xfsprogs libinih1 liburcu8 nvme-cli libnvme1 libjson-c5; do
                dpkg-deb --extract "$(ls -t "$0/$package"_*.deb | head -1)" "$1" || exit
            done
            """;

    private static final String SET_UP =
            """
            rm -r /etc/udev/rules.d/59-ashlar.rules /etc/multipath/conf.d /etc/multipath.conf
            udevadm control --reload
            mkdir /container
            mount -t tmpfs tmpfs /container
            mkdir /container/{usr,etc}
            mount -o bind '%1$s/usr' /container/usr
            for name in bin sbin lib lib64; do ln -s usr/$name /container/$name; done
            ln -s /proc/self/mounts /container/etc/mtab
            mount --make-shared /run
            for directory in /dev /proc /sys /run /tmp '%2$s' '%3$s'; do
                mkdir -p "/container$directory"
                mount -o rbind "$directory" "/container$directory"
            done
            mkdir /run/kubelet
            ip -o -4 address show eth0 | grep -oE '[0-9.]+/' | tr -d /
            """;

    private static final String START =
            """
            tools='%s/tools'
            setsid chroot /container env PATH="/usr/bin:/usr/sbin:$tools/sbin:$tools/usr/sbin" \\
                LD_LIBRARY_PATH="$tools/usr/lib/x86_64-linux-gnu" '%s' >> /run/driver.log 2>&1 &
            echo $! > /run/driver.pid
            until [ "$(grep -c 'listens on' /run/driver.log)" = %d ]; do
                kill -0 $! || { tail /run/driver.log; exit 1; }
                sleep 2
            done
            """;

    private final GuestWithFiles guest;
    private final Path directory;
    private String address;
    private ManagedChannel channel;
    private int starts;

    GuestNode(GuestWithFiles guest, Path directory) {
        this.guest = guest;
        this.directory = directory;
    }

    void boot(GuestImage image) throws Exception {
        Program.run(
                        Driver.TIMEOUT,
                        "bash",
                        "-c",
                        UNPACK_TOOLS,
                        GuestImage.get().archive().resolveSibling("packages").toString(),
                        directory + "/tools")
                .orThrow();
        Program.run(
                        Driver.TIMEOUT,
                        Map.of(),
                        Driver.java(
                                "-XX:AOTCacheOutput=" + directory + "/csi.aot",
                                "-cp",
                                jars(),
                                Driver.MAIN,
                                "train"))
                .orThrow();
        // The guest mounts a directory at its own path, and has a /usr already.
        Path links = Files.createTempDirectory("csi");
        Path usr = Files.createSymbolicLink(links.resolve("usr"), Path.of("/usr"));
        try {
            guest.boot(
                    image, directory.resolve("guest"), List.of(usr, Driver.HOME, Driver.JAVA_HOME));
        } finally {
            Files.delete(usr);
            Files.delete(links);
        }
        address = guest.run(SET_UP.formatted(links, Driver.HOME, Driver.JAVA_HOME));
        start();
    }

    /** In a fixed order, which the AOT cache requires. */
    private static String jars() throws IOException {
        try (Stream<Path> jars = Files.list(Driver.JARS)) {
            return jars.map(Path::toString).sorted().collect(Collectors.joining(":"));
        }
    }

    void start(String... options) throws Exception {
        Path tests =
                Path.of(
                        RelayedDriver.class
                                .getProtectionDomain()
                                .getCodeSource()
                                .getLocation()
                                .toURI());
        List<String> command =
                Driver.java(
                        "-XX:AOTCache=" + directory + "/csi.aot",
                        "-XX:UseAVX=0",
                        "-cp",
                        jars() + ":" + tests,
                        RelayedDriver.class.getName(),
                        "node",
                        "--endpoint=unix://" + RelayedDriver.SOCKET,
                        "--node-name=guest",
                        "--state-dir=/run/kubelet/state");
        command.addAll(List.of(options));
        guest.run(START.formatted(directory, String.join("' '", command), ++starts));
        channel =
                ManagedChannelBuilder.forAddress(address, RelayedDriver.PORT)
                        .proxyDetector(_ -> null)
                        .usePlaintext()
                        .build();
    }

    /**
     * Runs a script, and then at once kills the driver with its programs, as the end of a container
     * does.
     */
    void killAfter(String script) throws Exception {
        guest.run(
                "read -r group < /run/driver.pid\n"
                        + script
                        + "\nkill -KILL -- -$group; while kill -0 -- -$group; do sleep 0.5; done");
        channel.shutdownNow();
    }

    NodeGrpc.NodeBlockingStub stub() {
        return NodeGrpc.newBlockingStub(channel).withDeadlineAfter(Driver.TIMEOUT);
    }

    String log() throws IOException, InterruptedException {
        return guest.run("cat /run/driver.log");
    }

    @Override
    public void close() throws IOException, InterruptedException {
        if (channel != null) {
            channel.shutdownNow();
            Files.writeString(directory.resolve("node.log"), log());
        }
    }
}
