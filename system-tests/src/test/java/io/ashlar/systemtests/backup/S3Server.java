package io.ashlar.systemtests.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.systemtests.cluster.Program;
import io.ashlar.systemtests.cluster.Waiting;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** A running {@code bin/s3-server}, {@code bin/radosgw} or {@code bin/minio}. */
public final class S3Server implements AutoCloseable {
    public static final String KEY_ID = "writer";
    public static final String SECRET = "a-secret-that-no-log-may-show";
    static final Map<String, String> CREDENTIALS =
            Map.of("AWS_ACCESS_KEY_ID", KEY_ID, "AWS_SECRET_ACCESS_KEY", SECRET);

    private static final Duration TIMEOUT = Duration.ofMinutes(5);

    private final Path directory;
    private final int port;
    private final Process process;

    /** Uses nine ports from {@code port} on. */
    public S3Server(Path directory, int port) throws Exception {
        this("s3-server", directory, port);
    }

    S3Server(String script, Path directory, int port) throws Exception {
        this.directory = directory;
        this.port = port;
        var builder =
                new ProcessBuilder(
                        System.getProperty("ashlar.home") + "/bin/" + script,
                        directory.toString(),
                        Integer.toString(port));
        builder.environment().putAll(CREDENTIALS);
        Path log = directory.resolve("log");
        process = builder.redirectErrorStream(true).redirectOutput(log.toFile()).start();
        try {
            Waiting.until(
                    "the S3 server is ready",
                    TIMEOUT,
                    () -> !process.isAlive() || Files.exists(directory.resolve("ready")),
                    () -> Files.readString(log));
            assertThat(process.isAlive()).as(Files.readString(log)).isTrue();
        } catch (Exception | AssertionError e) {
            close();
            throw e;
        }
    }

    /** The path may be one of curl's ranges, such as {@code a/[1-5]}. */
    Program.Result put(String path, String... options) throws IOException, InterruptedException {
        List<String> command =
                new ArrayList<>(
                        List.of(
                                "curl",
                                "-sSf",
                                "--noproxy",
                                "*",
                                "-X",
                                "PUT",
                                "--aws-sigv4",
                                "aws:amz:us-east-1:s3",
                                "--user",
                                KEY_ID + ":" + SECRET,
                                "-H",
                                "x-amz-content-sha256: UNSIGNED-PAYLOAD",
                                url() + "/" + path));
        command.addAll(List.of(options));
        return Program.run(TIMEOUT, Map.of(), command);
    }

    public String url() {
        return "http://127.0.0.1:" + port;
    }

    public String httpsUrl() {
        return "https://127.0.0.1:" + (port + 1);
    }

    public Path certificate() {
        return directory.resolve("server.pem");
    }

    /** With STOP, the server accepts connections and answers nothing, until CONT. */
    void signal(String name) throws IOException, InterruptedException {
        Program.run(TIMEOUT, "kill", "-" + name, Long.toString(process.pid())).orThrow();
    }

    @Override
    public void close() throws InterruptedException {
        Program.end(process);
    }
}
