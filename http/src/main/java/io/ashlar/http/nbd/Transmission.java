package io.ashlar.http.nbd;

import io.ashlar.common.Sizes;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.net.ProtocolException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.Semaphore;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The transmission phase of one NBD connection. With structured replies, reads run concurrently,
 * and each holds one piece of data at a time. All else runs on the connection's thread.
 */
final class Transmission {
    private static final Logger LOG = LoggerFactory.getLogger(Transmission.class);

    static final int READ_BYTES_MAX = 32 << 20;

    /** The data that concurrent reads may hold. */
    private static final int WINDOW_BYTES = 4 << 20;

    /** A smaller read takes this much of the window, which limits their number. */
    private static final int SHARE_BYTES_MIN = 256 << 10;

    /** For the rest of a request, and for each piece of a reply. An idle connection stays open. */
    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    private static final int DESCRIPTORS_MAX = 8192;

    private static final int REQUEST_MAGIC = 0x25609513;
    private static final int SIMPLE_REPLY_MAGIC = 0x67446698;
    private static final int STRUCTURED_REPLY_MAGIC = 0x668e33ef;

    private static final int CMD_READ = 0;
    private static final int CMD_WRITE = 1;
    private static final int CMD_DISC = 2;
    private static final int CMD_TRIM = 4;
    private static final int CMD_WRITE_ZEROES = 6;
    private static final int CMD_BLOCK_STATUS = 7;
    private static final int CMD_FLAG_REQ_ONE = 8;

    private static final int REPLY_TYPE_OFFSET_DATA = 1;
    private static final int REPLY_TYPE_OFFSET_HOLE = 2;
    private static final int REPLY_TYPE_BLOCK_STATUS = 5;
    private static final int REPLY_TYPE_ERROR = 1 << 15 | 1;

    private record Request(int flags, int command, long cookie, long offset, long length) {}

    private final ClientStream stream;
    private final DataInputStream in;
    private final DataOutputStream out;
    private final Export export;
    private final boolean isStructured;
    private final List<MetadataContext> contexts;
    private final Semaphore window = new Semaphore(WINDOW_BYTES);

    /**
     * @param contexts by their ids
     */
    Transmission(
            ClientStream stream,
            Export export,
            boolean isStructured,
            List<MetadataContext> contexts) {
        this.stream = stream;
        this.in = stream.in();
        this.out = stream.out();
        this.export = export;
        this.isStructured = isStructured;
        this.contexts = contexts;
    }

    /** Returns when the client has disconnected, and its reads have ended. */
    void run() throws IOException {
        try (ExecutorService readers = Executors.newVirtualThreadPerTaskExecutor()) {
            for (Request request = next(); request.command != CMD_DISC; request = next()) {
                serve(request, readers);
            }
        }
    }

    private void serve(Request request, ExecutorService readers) throws IOException {
        try {
            export.checkToken();
            switch (request.command) {
                case CMD_READ -> {
                    checkRange(request, READ_BYTES_MAX);
                    if (isStructured) {
                        startRead(request, readers);
                    } else {
                        read(request);
                    }
                }
                case CMD_BLOCK_STATUS -> blockStatus(request);
                case CMD_WRITE, CMD_TRIM, CMD_WRITE_ZEROES ->
                        throw new NbdException(
                                NbdException.Kind.FORBIDDEN, "the export is read-only");
                default ->
                        throw new NbdException(
                                NbdException.Kind.UNSUPPORTED, "the command is not supported");
            }
        } catch (NbdException e) {
            fail(request, e);
        }
    }

    private void startRead(Request request, ExecutorService readers) {
        // Many reads would wait so long for the throttle that it lets them all pass.
        int share =
                export.isThrottled()
                        ? WINDOW_BYTES
                        : Math.clamp(request.length, SHARE_BYTES_MIN, Export.PIECE_BYTES_MAX);
        window.acquireUninterruptibly(share);
        readers.execute(() -> {
            try {
                readOrFail(request);
            } catch (IOException | RejectedExecutionException e) {
                LOG.debug("an NBD reply cannot be sent: {}", e.toString());
                stream.abort();
            } catch (RuntimeException | Error e) {
                stream.abort(); // or the client would wait forever
                LOG.error("internal error in an NBD read", e);
            } finally {
                window.release(share);
            }
        });
    }

    private void readOrFail(Request request) throws IOException {
        try {
            read(request);
        } catch (NbdException e) {
            fail(request, e);
        }
    }

    private Request next() throws IOException {
        stream.clearDeadline();
        if (in.readInt() != REQUEST_MAGIC) {
            throw new ProtocolException("a request has the wrong magic number");
        }
        stream.closeAfter(TIMEOUT);
        Request request =
                new Request(
                        in.readUnsignedShort(),
                        in.readUnsignedShort(),
                        in.readLong(),
                        in.readLong(),
                        Integer.toUnsignedLong(in.readInt()));
        if (request.command == CMD_WRITE) {
            in.skipNBytes(request.length);
        }
        stream.clearDeadline();
        return request;
    }

    private void checkRange(Request request, long lengthMax) throws NbdException {
        if (request.length == 0 || request.length > lengthMax) {
            throw new NbdException(
                    NbdException.Kind.INVALID, "ask for 1 to " + lengthMax + " bytes");
        }
        if (request.offset < 0 || request.offset > export.bytes() - request.length) {
            throw new NbdException(
                    NbdException.Kind.INVALID, "the export has only " + export.bytes() + " bytes");
        }
    }

    private void read(Request request) throws IOException, NbdException {
        long end = request.offset + request.length;
        for (long next = request.offset; next < end; ) {
            long at = next;
            int skipped = (int) (at % Sizes.BLOCK_BYTES);
            int length = (int) Math.min(end - at, Export.PIECE_BYTES_MAX - skipped);
            byte[] blocks = readPiece(request, at, skipped, length);
            stream.send(TIMEOUT, () -> writePiece(request, at, blocks, skipped, length));
            next += length;
        }
    }

    private void writePiece(Request request, long at, byte[] blocks, int skipped, int length)
            throws IOException {
        boolean isLast = at + length == request.offset + request.length;
        if (!isStructured) {
            if (at == request.offset) {
                simpleReply(request, 0);
            }
            out.write(blocks.length == 0 ? new byte[skipped + length] : blocks, skipped, length);
        } else if (blocks.length == 0) {
            chunk(request, REPLY_TYPE_OFFSET_HOLE, isLast, Long.BYTES + Integer.BYTES);
            out.writeLong(at);
            out.writeInt(length);
        } else {
            chunk(request, REPLY_TYPE_OFFSET_DATA, isLast, Long.BYTES + length);
            out.writeLong(at);
            out.write(blocks, skipped, length);
        }
    }

    private byte[] readPiece(Request request, long at, int skipped, int length)
            throws IOException, NbdException {
        try {
            return export.read(
                    at - skipped,
                    Math.ceilDiv(skipped + length, Sizes.BLOCK_BYTES) * Sizes.BLOCK_BYTES);
        } catch (NbdException e) {
            if (!isStructured && at > request.offset) {
                // A simple reply has already reported success, so an error can be signalled only by
                // disconnecting.
                throw new IOException(e.getMessage(), e);
            }
            throw e;
        }
    }

    private void blockStatus(Request request) throws IOException, NbdException {
        checkRange(request, Integer.toUnsignedLong(-1));
        if (contexts.isEmpty()) {
            throw new NbdException(NbdException.Kind.INVALID, "no metadata context was selected");
        }
        int descriptorsMax = (request.flags & CMD_FLAG_REQ_ONE) != 0 ? 1 : DESCRIPTORS_MAX;
        for (int next = 0; next < contexts.size(); next++) {
            int id = next;
            List<MetadataContext.Descriptor> descriptors =
                    contexts.get(id).describe(request.offset, request.length, descriptorsMax);
            stream.send(TIMEOUT, () -> writeStatus(request, id, descriptors));
        }
    }

    private void writeStatus(Request request, int id, List<MetadataContext.Descriptor> descriptors)
            throws IOException {
        chunk(
                request,
                REPLY_TYPE_BLOCK_STATUS,
                id == contexts.size() - 1,
                Integer.BYTES + 2 * Integer.BYTES * descriptors.size());
        out.writeInt(id);
        for (MetadataContext.Descriptor descriptor : descriptors) {
            out.writeInt(descriptor.length());
            out.writeInt(descriptor.flags());
        }
    }

    private void fail(Request request, NbdException error) throws IOException {
        stream.send(TIMEOUT, () -> writeError(request, error));
    }

    private void writeError(Request request, NbdException error) throws IOException {
        if (!isStructured) {
            simpleReply(request, error.kind.errorNumber);
            return;
        }
        byte[] text = error.text();
        chunk(request, REPLY_TYPE_ERROR, true, Integer.BYTES + Short.BYTES + text.length);
        out.writeInt(error.kind.errorNumber);
        out.writeShort(text.length);
        out.write(text);
    }

    private void simpleReply(Request request, int errorNumber) throws IOException {
        out.writeInt(SIMPLE_REPLY_MAGIC);
        out.writeInt(errorNumber);
        out.writeLong(request.cookie);
    }

    private void chunk(Request request, int type, boolean isLast, int length) throws IOException {
        out.writeInt(STRUCTURED_REPLY_MAGIC);
        out.writeShort(isLast ? 1 : 0);
        out.writeShort(type);
        out.writeLong(request.cookie);
        out.writeInt(length);
    }
}
