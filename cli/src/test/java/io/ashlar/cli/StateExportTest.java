package io.ashlar.cli;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** {@code ashlar recovery backup} exports any state that a node can have. */
class StateExportTest {
    private static final String HEAD =
            "{\"cluster\":\"00000000-0000-0001-0000-000000000002\",\"index\":7,\"time\":\"t\",\"contents\":\"";

    @TempDir private Path directory;
    private final StringWriter out = new StringWriter();

    @Test
    void aStateBeyondTheLimitOfAJsonStringIsExported() throws IOException {
        Path file = directory.resolve("state");
        assertThat(export(file, 100, "\",\"current\":true}")).as(out.toString()).isZero();
        assertThat(file).hasSize(75 << 20);
        assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(file)))
                .isEqualTo("rw-------");
        assertThat(out.toString()).contains("at index 7").doesNotContain("no contact");
        assertThat(directory.toFile().list()).containsExactly("state");
    }

    @Test
    void aTruncatedResponseKeepsTheFormerFile() throws IOException {
        Path file = Files.writeString(directory.resolve("state"), "former");
        assertThat(export(file, 1, "")).isEqualTo(1);
        assertThat(file).hasContent("former");
        assertThat(directory.toFile().list()).containsExactly("state");
    }

    private int export(Path file, int mebibytesOfBase64, String tail) throws IOException {
        var server =
                HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.createContext(
                "/",
                exchange -> {
                    byte[] piece = "A".repeat(1 << 20).getBytes(StandardCharsets.US_ASCII);
                    exchange.sendResponseHeaders(
                            200,
                            HEAD.length()
                                    + (long) piece.length * mebibytesOfBase64
                                    + tail.length());
                    try (OutputStream body = exchange.getResponseBody()) {
                        body.write(HEAD.getBytes(StandardCharsets.US_ASCII));
                        for (int i = 0; i < mebibytesOfBase64; i++) {
                            body.write(piece);
                        }
                        body.write(tail.getBytes(StandardCharsets.US_ASCII));
                    }
                });
        server.start();
        try {
            String[] arguments = {
                "recovery",
                "backup",
                file.toString(),
                "--api",
                "http://127.0.0.1:" + server.getAddress().getPort()
            };
            var writer = new PrintWriter(out, true);
            return Main.commandLine(arguments).setOut(writer).setErr(writer).execute(arguments);
        } finally {
            server.stop(0);
        }
    }
}
