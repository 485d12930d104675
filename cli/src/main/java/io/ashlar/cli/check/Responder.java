package io.ashlar.cli.check;

import io.ashlar.cli.common.Waits;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;

/** Answers the {@link CheckConnection}s of other servers while this one is checked. Thread-safe. */
final class Responder implements AutoCloseable {
    /** Hosts and nodes may try the ports of a reinstalled server, too. */
    private static final int CONNECTIONS_MAX = 2048;

    private static final int IDLE_MILLIS = 30_000;

    private final Semaphore link;
    private final Semaphore connections = new Semaphore(CONNECTIONS_MAX);
    private final List<ServerSocket> sockets = new ArrayList<>();

    /** The servers that have said hello, and how many of them are still measuring. */
    private final Set<InetAddress> visitors = new HashSet<>();

    private int openVisits;

    /**
     * @param link has one permit, held during each measurement to or from this server
     */
    Responder(Semaphore link) {
        this.link = link;
    }

    /** Connections wait until {@link #start}. */
    synchronized void listen(Endpoint endpoint) throws IOException {
        ServerSocket socket = new ServerSocket();
        try {
            socket.setReuseAddress(true);
            socket.bind(endpoint.address().socketAddress(), CONNECTIONS_MAX);
        } catch (IOException e) {
            socket.close();
            throw e;
        }
        sockets.add(socket);
    }

    synchronized void start(Greeting greeting) {
        sockets.forEach(
                socket -> Thread.ofPlatform().daemon().start(() -> accept(socket, greeting)));
    }

    private void accept(ServerSocket listening, Greeting greeting) {
        try {
            while (true) {
                connections.acquireUninterruptibly();
                Socket socket = listening.accept();
                Thread.ofPlatform().daemon().start(() -> new Visit(socket, greeting).run());
            }
        } catch (IOException _) {
            connections.release(); // closed
        }
    }

    private final class Visit {
        private final Socket socket;
        private final Greeting greeting;
        private boolean hasGreeted;
        private boolean hasLink;

        Visit(Socket socket, Greeting greeting) {
            this.socket = socket;
            this.greeting = greeting;
        }

        void run() {
            try (socket) {
                socket.setTcpNoDelay(true);
                socket.setSoTimeout(IDLE_MILLIS);
                DataInputStream in = CheckConnection.input(socket);
                if (in.readInt() == CheckConnection.MAGIC) {
                    serve(in, CheckConnection.output(socket));
                }
            } catch (IOException _) {
                // The other server reports what has failed.
            } finally {
                if (hasLink) {
                    link.release();
                }
                if (hasGreeted) {
                    countVisit(socket.getInetAddress(), -1);
                }
                connections.release();
            }
        }

        private void serve(DataInputStream in, DataOutputStream out) throws IOException {
            byte[] block = new byte[CheckConnection.BLOCK_BYTES];
            while (true) {
                switch (in.read()) {
                    case CheckConnection.HELLO -> {
                        countVisit(socket.getInetAddress(), hasGreeted ? 0 : 1);
                        hasGreeted = true;
                        greeting.writeTo(out);
                    }
                    case CheckConnection.RESERVE -> {
                        hasLink = hasLink || link.tryAcquire();
                        out.writeBoolean(hasLink);
                    }
                    case CheckConnection.PING -> out.writeLong(CheckConnection.wallMicros());
                    case CheckConnection.ECHO -> {
                        int bytes = in.readInt();
                        if (bytes < CheckConnection.ECHO_HEADER_BYTES || bytes > block.length) {
                            return;
                        }
                        in.readFully(block, 0, bytes - CheckConnection.ECHO_HEADER_BYTES);
                        out.write(CheckConnection.PAYLOAD, 0, bytes);
                    }
                    case CheckConnection.DISCARD -> in.readFully(block);
                    default -> {
                        return;
                    }
                }
                out.flush();
            }
        }
    }

    private synchronized void countVisit(InetAddress visitor, int change) {
        visitors.add(visitor);
        openVisits += change;
        notifyAll();
    }

    /**
     * Returns when the other servers have finished their measurements of this one.
     *
     * @param arrivalDeadline by {@link System#nanoTime}, for those that have not said hello
     */
    synchronized void awaitVisitors(
            Collection<InetAddress> expected, long arrivalDeadline, long deadline) {
        try {
            while (openVisits > 0 || !visitors.containsAll(expected)) {
                long left = (openVisits > 0 ? deadline : arrivalDeadline) - System.nanoTime();
                if (left <= 0) {
                    return;
                }
                TimeUnit.NANOSECONDS.timedWait(this, left);
            }
        } catch (InterruptedException _) {
            throw Waits.interrupted();
        }
    }

    @Override
    public synchronized void close() {
        for (ServerSocket socket : sockets) {
            try {
                socket.close();
            } catch (IOException _) {
                // The process ends soon.
            }
        }
    }
}
