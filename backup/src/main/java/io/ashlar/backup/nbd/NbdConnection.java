package io.ashlar.backup.nbd;

import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.Closeable;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.UnixDomainSocketAddress;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * One connection of the NBD protocol: fixed newstyle negotiation, and one request at a time. Uses
 * structured replies and {@code base:allocation} if the server has them. Not thread-safe.
 */
public final class NbdConnection implements AutoCloseable {
    private static final long NBD_MAGIC = 0x4e42444d41474943L;
    private static final long OPTION_MAGIC = 0x49484156454f5054L;
    private static final long OPTION_REPLY_MAGIC = 0x3e889045565a9L;
    private static final int REQUEST_MAGIC = 0x25609513;
    private static final int SIMPLE_REPLY_MAGIC = 0x67446698;
    private static final int STRUCTURED_REPLY_MAGIC = 0x668e33ef;

    private static final int FLAG_FIXED_NEWSTYLE = 1;
    private static final int FLAG_READ_ONLY = 2;
    private static final int OPT_GO = 7;
    private static final int OPT_STRUCTURED_REPLY = 8;
    private static final int OPT_SET_META_CONTEXT = 10;
    private static final int REP_ACK = 1;
    private static final int REP_INFO = 3;
    private static final int REP_META_CONTEXT = 4;
    private static final int INFO_EXPORT = 0;
    private static final int CMD_READ = 0;
    private static final int CMD_DISC = 2;
    private static final int CMD_BLOCK_STATUS = 7;
    private static final int CMD_FLAG_REQ_ONE = 8;
    private static final int REPLY_FLAG_DONE = 1;
    private static final int REPLY_TYPE_OFFSET_DATA = 1;
    private static final int REPLY_TYPE_OFFSET_HOLE = 2;
    private static final int REPLY_TYPE_BLOCK_STATUS = 5;
    private static final int REPLY_TYPE_ERROR_BIT = 1 << 15;
    private static final int STATE_ZERO = 2;

    /** The type of a {@link Chunk} that is a whole simple reply. */
    private static final int SIMPLE_REPLY = -1;

    /** Requests that are aligned to this satisfy any server's minimum block size. */
    static final int ALIGNMENT = 64 << 10;

    private static final int PAYLOAD_BYTES_MAX = 33 << 20;
    private static final int HANDSHAKE_MILLIS = 5_000;
    private static final int REQUEST_MILLIS = 60_000;

    /** The server works, but does not offer the export. */
    static final class RefusedException extends IOException {
        RefusedException() {
            super("the server has no such export, or requires TLS");
        }
    }

    /** The server works, but cannot read a part of its image. */
    public static final class ReadException extends IOException {
        ReadException(long offset) {
            super("the server reports an I/O error at byte " + offset);
        }
    }

    /**
     * @param isZero whether the server knows that it is all zeros
     */
    public record Extent(long bytes, boolean isZero) {
        public long zeroBytes() {
            return isZero ? bytes : 0;
        }
    }

    private record Reply(int type, ByteBuffer payload) {}

    private record Chunk(int type, boolean isLast) {}

    private final Closeable socket;
    private final DataInputStream in;
    private final DataOutputStream out;
    private long bytes = -1;
    private boolean isReadOnly;
    private boolean hasAllocationMap;
    private long cookie;

    private NbdConnection(Closeable socket, InputStream input, OutputStream output, String export)
            throws IOException {
        this.socket = socket;
        this.in = new DataInputStream(new BufferedInputStream(input));
        this.out = new DataOutputStream(new BufferedOutputStream(output));
        try {
            negotiate(export.getBytes(StandardCharsets.UTF_8));
        } catch (BufferUnderflowException e) {
            throw new IOException("malformed NBD handshake", e);
        }
    }

    static NbdConnection open(NbdAddress address) throws IOException {
        Socket socket = new Socket();
        try {
            socket.connect(new InetSocketAddress(address.host(), address.port()), HANDSHAKE_MILLIS);
            socket.setTcpNoDelay(true);
            socket.setSoTimeout(HANDSHAKE_MILLIS);
            var connection =
                    new NbdConnection(
                            socket,
                            socket.getInputStream(),
                            socket.getOutputStream(),
                            address.export());
            socket.setSoTimeout(REQUEST_MILLIS);
            return connection;
        } catch (IOException e) {
            socket.close();
            throw e;
        }
    }

    /** Connects to the default export on a Unix socket, without timeouts. */
    public static NbdConnection open(Path path) throws IOException {
        SocketChannel channel = SocketChannel.open(UnixDomainSocketAddress.of(path));
        try {
            return new NbdConnection(
                    channel,
                    Channels.newInputStream(channel),
                    Channels.newOutputStream(channel),
                    "");
        } catch (IOException e) {
            channel.close();
            throw e;
        }
    }

    private void negotiate(byte[] export) throws IOException {
        if (in.readLong() != NBD_MAGIC
                || in.readLong() != OPTION_MAGIC
                || (in.readShort() & FLAG_FIXED_NEWSTYLE) == 0) {
            throw new IOException("it is not an NBD server with newstyle negotiation");
        }
        out.writeInt(FLAG_FIXED_NEWSTYLE);
        if (option(OPT_STRUCTURED_REPLY, ByteBuffer.allocate(0)).getLast().type() == REP_ACK) {
            byte[] context = "base:allocation".getBytes(StandardCharsets.US_ASCII);
            ByteBuffer query =
                    ByteBuffer.allocate(12 + export.length + context.length)
                            .putInt(export.length)
                            .put(export)
                            .putInt(1)
                            .putInt(context.length)
                            .put(context);
            hasAllocationMap =
                    option(OPT_SET_META_CONTEXT, query).getFirst().type() == REP_META_CONTEXT;
        }
        List<Reply> replies =
                option(
                        OPT_GO,
                        ByteBuffer.allocate(6 + export.length).putInt(export.length).put(export));
        for (Reply reply : replies) {
            if (reply.type() == REP_INFO && reply.payload().getShort() == INFO_EXPORT) {
                bytes = reply.payload().getLong();
                isReadOnly = (reply.payload().getShort() & FLAG_READ_ONLY) != 0;
            }
        }
        if (replies.getLast().type() != REP_ACK || bytes < 0) {
            throw new RefusedException();
        }
    }

    /** Returns the replies up to the acknowledgement or error. */
    private List<Reply> option(int option, ByteBuffer data) throws IOException {
        out.writeLong(OPTION_MAGIC);
        out.writeInt(option);
        out.writeInt(data.capacity());
        out.write(data.array());
        out.flush();
        List<Reply> replies = new ArrayList<>();
        int type;
        do {
            if (in.readLong() != OPTION_REPLY_MAGIC || in.readInt() != option) {
                throw new IOException("unexpected reply to an NBD option");
            }
            type = in.readInt();
            replies.add(new Reply(type, payload()));
        } while (type != REP_ACK && type >= 0);
        return replies;
    }

    private ByteBuffer payload() throws IOException {
        int length = in.readInt();
        if (length < 0 || length > PAYLOAD_BYTES_MAX) {
            throw new IOException("an NBD reply is too long");
        }
        byte[] payload = new byte[length];
        in.readFully(payload);
        return ByteBuffer.wrap(payload);
    }

    public long bytes() {
        return bytes;
    }

    boolean isReadOnly() {
        return isReadOnly;
    }

    byte[] read(long offset, int length) throws IOException {
        byte[] data = new byte[length];
        read(offset, ByteBuffer.wrap(data));
        return data;
    }

    /** Fills a heap buffer up to its capacity. */
    public void read(long offset, ByteBuffer target) throws IOException {
        int length = target.capacity();
        send(CMD_READ, 0, offset, length);
        long covered = 0;
        Chunk chunk;
        do {
            chunk = nextChunk(offset);
            if (chunk.type() == SIMPLE_REPLY) {
                in.readFully(target.array(), target.arrayOffset(), length);
                return;
            }
            if (chunk.type() != REPLY_TYPE_OFFSET_DATA && chunk.type() != REPLY_TYPE_OFFSET_HOLE) {
                payload();
                continue;
            }
            boolean isData = chunk.type() == REPLY_TYPE_OFFSET_DATA;
            int rest = in.readInt() - Long.BYTES;
            long at = in.readLong() - offset;
            int count = isData ? rest : rest == Integer.BYTES ? in.readInt() : -1;
            if (at < 0 || count < 0 || at > length - count) {
                throw new IOException("an NBD reply is outside its request");
            }
            int start = target.arrayOffset() + (int) at;
            if (isData) {
                in.readFully(target.array(), start, count);
            } else {
                Arrays.fill(target.array(), start, start + count, (byte) 0);
            }
            covered += count;
        } while (!chunk.isLast());
        if (covered != length) {
            throw new IOException("an NBD reply is incomplete");
        }
    }

    /** The extent that begins at an offset, up to {@code length}. */
    public Extent extentAt(long offset, int length) throws IOException {
        Extent extent = new Extent(length, false);
        if (!hasAllocationMap) {
            return extent;
        }
        send(CMD_BLOCK_STATUS, CMD_FLAG_REQ_ONE, offset, length);

        Chunk chunk;
        do {
            chunk = nextChunk(offset);
            if (chunk.type() == SIMPLE_REPLY) {
                throw new IOException("unexpected NBD reply");
            }
            ByteBuffer payload = payload();
            if (chunk.type() == REPLY_TYPE_BLOCK_STATUS) {
                extent =
                        new Extent(
                                Math.min(length, Integer.toUnsignedLong(payload.getInt(4))),
                                (payload.getInt(8) & STATE_ZERO) != 0);
            }
        } while (!chunk.isLast());
        return extent;
    }

    /** Reads a reply's header, except for the length of a structured one. */
    private Chunk nextChunk(long offset) throws IOException {
        int magic = in.readInt();
        int status = in.readInt();
        if ((magic != SIMPLE_REPLY_MAGIC && magic != STRUCTURED_REPLY_MAGIC)
                || in.readLong() != cookie) {
            throw new IOException("unexpected NBD reply");
        }
        boolean isSimple = magic == SIMPLE_REPLY_MAGIC;
        if (isSimple ? status != 0 : (status & REPLY_TYPE_ERROR_BIT) != 0) {
            throw new ReadException(offset);
        }
        return isSimple
                ? new Chunk(SIMPLE_REPLY, true)
                : new Chunk(status & 0xffff, ((status >>> Short.SIZE) & REPLY_FLAG_DONE) != 0);
    }

    private void send(int command, int flags, long offset, int length) throws IOException {
        out.writeInt(REQUEST_MAGIC);
        out.writeShort(flags);
        out.writeShort(command);
        out.writeLong(++cookie);
        out.writeLong(offset);
        out.writeInt(length);
        out.flush();
    }

    @Override
    public void close() {
        try (socket) {
            send(CMD_DISC, 0, 0, 0);
        } catch (IOException _) {
            // The connection is already broken.
        }
    }
}
