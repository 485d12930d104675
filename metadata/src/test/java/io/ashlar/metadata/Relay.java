package io.ashlar.metadata;

import java.io.IOException;
import java.io.InputStream;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * A TCP relay that can be cut and healed. A cut refuses new connections and silences the open ones
 * for good, which is the worst case of TCP's retransmission backoff.
 */
final class Relay implements AutoCloseable {
    private final InetSocketAddress address;
    private final InetSocketAddress target;
    private final List<Socket> sockets = new CopyOnWriteArrayList<>();
    private ServerSocket listener;
    private AtomicBoolean isCut;

    Relay(String address, String target) throws IOException {
        this.address = parse(address);
        this.target = parse(target);
        heal();
    }

    private static InetSocketAddress parse(String address) {
        int colon = address.lastIndexOf(':');
        return new InetSocketAddress(
                address.substring(0, colon), Integer.parseInt(address.substring(colon + 1)));
    }

    void cut() throws IOException {
        isCut.set(true);
        listener.close();
    }

    void heal() throws IOException {
        ServerSocket opened = new ServerSocket();
        opened.setReuseAddress(true);
        opened.bind(address);
        AtomicBoolean cut = new AtomicBoolean();
        listener = opened;
        isCut = cut;
        Thread.startVirtualThread(() -> accept(opened, cut));
    }

    private void accept(ServerSocket from, AtomicBoolean cut) {
        while (!from.isClosed()) {
            try {
                Socket client = from.accept();
                Socket server = new Socket();
                sockets.addAll(List.of(client, server));
                try {
                    client.setTcpNoDelay(true);
                    server.setTcpNoDelay(true);
                    server.connect(target);
                } catch (IOException e) {
                    client.close();
                    throw e;
                }
                Thread.startVirtualThread(() -> copy(client, server, cut));
                Thread.startVirtualThread(() -> copy(server, client, cut));
            } catch (IOException _) {
                // The relay was cut, or the target is not up yet.
            }
        }
    }

    private static void copy(Socket from, Socket to, AtomicBoolean cut) {
        byte[] buffer = new byte[16 * 1024];
        try {
            InputStream in = from.getInputStream();
            for (int n = in.read(buffer); n >= 0 && !cut.get(); n = in.read(buffer)) {
                to.getOutputStream().write(buffer, 0, n);
            }
        } catch (IOException _) {
            // One side has closed.
        }
        if (!cut.get()) {
            closeQuietly(from);
            closeQuietly(to);
        }
    }

    private static void closeQuietly(Socket socket) {
        try {
            socket.close();
        } catch (IOException _) {
            // Already closed.
        }
    }

    @Override
    public void close() throws IOException {
        listener.close();
        sockets.forEach(Relay::closeQuietly);
    }
}
