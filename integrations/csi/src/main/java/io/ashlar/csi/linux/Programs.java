package io.ashlar.csi.linux;

import io.ashlar.csi.rpc.CsiException;
import io.grpc.Status.Code;
import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.Stream;

/** Runs programs without a shell, and with a time limit. */
public final class Programs {
    private static final Duration TIMEOUT = Duration.ofMinutes(1);
    private static final int OUTPUT_BYTES_MAX = 1 << 20;

    /** Needs the host's PID namespace. */
    private static final List<String> ON_HOST =
            List.of("nsenter", "-t", "1", "-m", "-i", "-n", "--");

    /**
     * @param output standard output and standard error
     */
    public record Result(String program, int exitCode, String output) {
        public boolean isSuccess() {
            return exitCode == 0;
        }

        /**
         * Returns the output. The error omits the arguments, because mount flags may be
         * confidential.
         */
        public String orThrow() throws IOException {
            if (!isSuccess()) {
                throw new IOException(
                        program + " failed with exit code " + exitCode + ": " + output);
            }
            return output;
        }
    }

    private Programs() {}

    /** Runs a program of the container, which must succeed, and returns its output. */
    public static String run(String... command) throws IOException {
        return attempt(TIMEOUT, List.of(command)).orThrow();
    }

    public static Result attempt(Duration timeout, List<String> command) throws IOException {
        return execute(command.getFirst(), timeout, command);
    }

    /** Runs a program of the host, for tools that must match its kernel or its daemons. */
    public static Result onHost(String... command) throws IOException {
        return execute(
                "the host's " + command[0],
                TIMEOUT,
                Stream.concat(ON_HOST.stream(), Stream.of(command)).toList());
    }

    private static Result execute(String program, Duration timeout, List<String> command)
            throws IOException {
        var builder = new ProcessBuilder(command).redirectErrorStream(true);
        builder.environment().put("LC_ALL", "C");
        Process process = builder.start();
        process.getOutputStream().close();
        var result =
                new FutureTask<>(() -> {
                    String output = readOutput(process);
                    return new Result(program, process.waitFor(), output);
                });
        Thread.ofPlatform().daemon().name(program).start(result);
        try {
            return result.get(timeout.toNanos(), TimeUnit.NANOSECONDS);
        } catch (TimeoutException e) {
            throw new CsiException(
                    Code.DEADLINE_EXCEEDED,
                    "%s did not end within %d s; check 'ashlar status' and this node's kernel log",
                    program,
                    timeout.toSeconds());
        } catch (ExecutionException e) {
            throw new IOException("cannot read the output of " + program, e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException(program);
        } finally {
            process.toHandle().destroyForcibly();
        }
    }

    private static String readOutput(Process process) throws IOException {
        try (InputStream stream = process.getInputStream()) {
            byte[] kept = stream.readNBytes(OUTPUT_BYTES_MAX);
            stream.transferTo(OutputStream.nullOutputStream());
            return new String(kept, StandardCharsets.UTF_8).strip();
        }
    }
}
