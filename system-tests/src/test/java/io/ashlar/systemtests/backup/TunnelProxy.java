package io.ashlar.systemtests.backup;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.concurrent.atomic.AtomicInteger;

/** An HTTP proxy on loopback that tunnels to one port there, for clients with its password. */
final class TunnelProxy implements AutoCloseable {
    private static final String USER = "user:password";

    private final ServerSocket server = new ServerSocket(0, 0, InetAddress.getLoopbackAddress());
    private final AtomicInteger tunnels = new AtomicInteger();
    private final int targetPort;

    TunnelProxy(int targetPort) throws IOException {
        this.targetPort = targetPort;
        inBackground(() -> {
            while (true) {
                Socket client = server.accept();
                inBackground(() -> serve(client));
            }
        });
    }

    String url() {
        return "http://" + USER + "@127.0.0.1:" + server.getLocalPort();
    }

    int tunnels() {
        return tunnels.get();
    }

    private void serve(Socket client) throws IOException {
        try (client) {
            StringBuilder head = new StringBuilder();
            for (int next;
                    !head.toString().endsWith("\r\n\r\n")
                            && (next = client.getInputStream().read()) >= 0; ) {
                head.append((char) next);
            }
            if (head.indexOf(
                            Base64.getEncoder()
                                    .encodeToString(USER.getBytes(StandardCharsets.US_ASCII)))
                    < 0) {
                respond(
                        client,
                        "407 Proxy Authentication Required\r\nProxy-Authenticate: Basic realm=\"test\"\r\nConnection: close");
                return;
            }
            try (Socket target = new Socket(InetAddress.getLoopbackAddress(), targetPort)) {
                tunnels.incrementAndGet();
                respond(client, "200 OK");
                inBackground(() -> target.getInputStream().transferTo(client.getOutputStream()));
                client.getInputStream().transferTo(target.getOutputStream());
            }
        }
    }

    private static void respond(Socket client, String head) throws IOException {
        client.getOutputStream()
                .write(("HTTP/1.1 " + head + "\r\n\r\n").getBytes(StandardCharsets.US_ASCII));
    }

    private interface Work {
        void run() throws IOException;
    }

    private static void inBackground(Work work) {
        Thread.startVirtualThread(() -> {
            try {
                work.run();
            } catch (IOException _) {
                // One side has closed its socket.
            }
        });
    }

    @Override
    public void close() throws IOException {
        server.close();
    }
}
