package io.ashlar.systemtests.csi;

import io.ashlar.csi.rpc.UnixSockets;
import io.ashlar.systemtests.cluster.Program;
import io.grpc.ManagedChannel;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/** The driver's controller service as a process. */
public final class ControllerProcess implements AutoCloseable {
    private final Path socket;
    private final Process process;
    private final ManagedChannel channel;

    /**
     * @param directory has the files {@code ca.crt} and {@code token}, and gets the log
     */
    public ControllerProcess(Path directory, String name, List<String> nodes, String... options)
            throws IOException {
        // A socket's path has at most 107 bytes, which the build directory may exceed.
        socket = Files.createTempDirectory("csi").resolve("csi.sock");
        List<String> command =
                Driver.java(
                        "-cp",
                        Driver.JARS + "/*",
                        Driver.MAIN,
                        "controller",
                        "--endpoint=unix://" + socket,
                        "--api=" + String.join(",", nodes),
                        "--ca-file=" + directory.resolve("ca.crt"),
                        "--token-file=" + directory.resolve("token"));
        command.addAll(List.of(options));
        process =
                Program.start(
                        Map.of(),
                        command,
                        directory.resolve(name + ".out"),
                        directory.resolve(name + ".log"));
        channel = UnixSockets.connect(socket);
    }

    public Sidecars sidecars() {
        return new Sidecars(channel);
    }

    @Override
    public void close() throws IOException, InterruptedException {
        channel.shutdownNow();
        Program.end(process);
        Files.deleteIfExists(socket);
        Files.delete(socket.getParent());
    }
}
