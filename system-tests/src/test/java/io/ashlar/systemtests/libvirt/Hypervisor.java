package io.ashlar.systemtests.libvirt;

import io.ashlar.systemtests.cluster.DevCluster;
import io.ashlar.systemtests.cluster.Program;
import io.ashlar.systemtests.cluster.Waiting;
import io.ashlar.systemtests.guest.GuestImage;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * A private libvirtd, and a shell in which {@code virsh} reaches it and {@code ashlar} reaches the
 * cluster. {@code system-tests/src/test/libvirt/run} describes the isolation.
 */
final class Hypervisor implements AutoCloseable {
    static final Path HOME = Path.of(System.getProperty("ashlar.home")).toAbsolutePath();
    static final Duration TIMEOUT = Duration.ofMinutes(5);

    private static final Path SCRIPTS = HOME.resolve("system-tests/src/test/libvirt");
    private static final Path PACKAGES =
            Path.of(System.getProperty("ashlar.target"), "libvirt").toAbsolutePath();

    private final Path directory;
    private final Map<String, String> environment;
    private final Process daemon;

    /**
     * @param directory the shell's working directory; its path must be short enough for a socket
     */
    Hypervisor(DevCluster cluster, Path directory) throws IOException, InterruptedException {
        this.directory = directory;
        this.environment =
                Map.of(
                        "PATH",
                        HOME.resolve("bin") + ":/usr/sbin:" + System.getenv("PATH"),
                        "ASHLAR_API",
                        cluster.apiUrl(1),
                        "ASHLAR_NO_BUILD",
                        "1",
                        "LIBVIRT_DEFAULT_URI",
                        "qemu+unix:///system?socket=" + directory.resolve("libvirt-sock"));
        Program.run(TIMEOUT, SCRIPTS.resolve("build").toString(), PACKAGES.toString()).orThrow();
        this.daemon =
                Program.start(
                        Map.of(),
                        List.of(SCRIPTS.resolve("run").toString(), root(), directory.toString()),
                        directory.resolve("libvirtd.out"),
                        directory.resolve("libvirtd.err"));
    }

    private static String root() {
        return PACKAGES.resolve("root").toString();
    }

    /** Writes {@code appliance.ova}, whose guest prints {@code BOOTED FROM} and its root device. */
    void makeOva() throws IOException, InterruptedException {
        shell("\"$1\" \"$2\" \"$3\"", SCRIPTS + "/make-ova", GuestImage.get().disk() + "", root());
    }

    /** Defines a domain without disks, which has a virtio SCSI controller and a guest agent. */
    void define(String name) throws Exception {
        Waiting.until(
                "libvirtd's socket",
                TIMEOUT,
                () -> !daemon.isAlive() || Files.exists(directory.resolve("libvirt-sock")));
        Files.writeString(
                directory.resolve("domain.xml"),
                """
                <domain type='qemu'>
                  <name>%s</name>
                  <memory unit='MiB'>512</memory>
                  <os><type arch='x86_64' machine='pc'>hvm</type><boot dev='hd'/></os>
                  <features><acpi/></features>
                  <devices>
                    <controller type='scsi' model='virtio-scsi'/>
                    <serial type='file'><source path='%s'/></serial>
                    <channel type='unix'>
                      <target type='virtio' name='org.qemu.guest_agent.0'/>
                    </channel>
                  </devices>
                </domain>
                """
                        .formatted(name, directory.resolve("console.log")));
        shell("virsh define domain.xml");
    }

    /** Runs a script that must succeed, and returns its output. */
    String shell(String script, String... arguments) throws IOException, InterruptedException {
        List<String> command =
                new ArrayList<>(List.of("bash", "-eo", "pipefail", "-c", "cd \"$0\"\n" + script));
        command.add(directory.toString());
        command.addAll(List.of(arguments));
        return Program.run(TIMEOUT, environment, command).orThrow().output();
    }

    String console() throws IOException {
        return read("console.log");
    }

    String logs() throws IOException {
        return read("libvirtd.err") + read("log/libvirt/qemu/vm1.log") + console();
    }

    private String read(String name) throws IOException {
        Path file = directory.resolve(name);
        return Files.exists(file) ? Files.readString(file, StandardCharsets.ISO_8859_1) : "";
    }

    @Override
    public void close() throws InterruptedException {
        Program.end(daemon);
    }
}
