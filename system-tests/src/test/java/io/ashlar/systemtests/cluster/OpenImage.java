package io.ashlar.systemtests.cluster;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.Writer;
import java.net.InetSocketAddress;
import java.time.Duration;

/** A qemu-io that keeps a volume open over iSCSI, as a running VM does. */
public final class OpenImage implements AutoCloseable {
    private final Process process;
    private final Writer commands;
    private final BufferedReader answers;

    /**
     * @param image from {@link #at}
     */
    public OpenImage(String format, String image) throws IOException {
        process =
                new ProcessBuilder("qemu-io", "-f", format, image)
                        .redirectErrorStream(true)
                        .start();
        commands = process.outputWriter();
        answers = process.inputReader();
        run("length", "iB");
    }

    /** The name by which QEMU's programs open a LUN as a host. */
    public static String at(DevCluster cluster, int node, int lun, String initiator) {
        InetSocketAddress portal = cluster.portal(node);
        return """
        json:{"file": {"driver": "iscsi", "transport": "tcp", "portal": "%s:%d", \
        "target": "%s", "lun": %d, "initiator-name": "%s"}}\
        """
                .formatted(
                        portal.getAddress().getHostAddress(),
                        portal.getPort(),
                        cluster.targetName(),
                        lun,
                        initiator);
    }

    /** Opens a raw image for one command, and logs out. */
    public static void runOnce(String image, String command)
            throws IOException, InterruptedException {
        Program.run(Duration.ofMinutes(1), "qemu-io", "-f", "raw", "-c", command, image).orThrow();
    }

    /** Sends a command, and waits for a line with this text. */
    public void run(String command, String expected) throws IOException {
        send(command);
        for (String line = answers.readLine(); ; line = answers.readLine()) {
            if (line == null || line.contains("failed")) {
                throw new AssertionError("qemu-io answered '" + command + "' with " + line);
            }
            if (line.contains(expected)) {
                return;
            }
        }
    }

    public void send(String command) throws IOException {
        commands.write(command + "\n");
        commands.flush();
    }

    /** With STOP, the cluster sees what it sees of a host whose link is down. */
    public void signal(String name) throws IOException, InterruptedException {
        Program.run(Duration.ofSeconds(10), "kill", "-" + name, Long.toString(process.pid()))
                .orThrow();
    }

    /** Closes the image, which logs out. */
    public void quit() throws IOException, InterruptedException {
        send("quit");
        process.waitFor();
    }

    @Override
    public void close() {
        process.destroyForcibly();
    }
}
