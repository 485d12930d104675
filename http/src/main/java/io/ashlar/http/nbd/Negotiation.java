package io.ashlar.http.nbd;

import io.ashlar.common.Sizes;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.net.ProtocolException;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.function.Consumer;
import javax.net.ssl.SSLSocketFactory;
import org.jspecify.annotations.Nullable;

/**
 * The fixed newstyle handshake of the NBD protocol, up to the choice of an export. Not thread-safe.
 */
final class Negotiation {
    private static final Duration TIMEOUT = Duration.ofSeconds(30);
    private static final int OPTIONS_MAX = 64;
    private static final int OPTION_BYTES_MAX = 16 << 10;
    private static final int CONTEXTS_MAX = 8;

    private static final long NBD_MAGIC = 0x4e42444d41474943L;
    private static final long OPTION_MAGIC = 0x49484156454f5054L;
    private static final long REPLY_MAGIC = 0x3e889045565a9L;
    private static final int FIXED_NEWSTYLE = 1;
    private static final int NO_ZEROES = 2;
    private static final int ZEROES_BYTES = 124;

    private static final int OPT_EXPORT_NAME = 1;
    private static final int OPT_ABORT = 2;
    private static final int OPT_LIST = 3;
    private static final int OPT_STARTTLS = 5;
    private static final int OPT_INFO = 6;
    private static final int OPT_GO = 7;
    private static final int OPT_STRUCTURED_REPLY = 8;
    private static final int OPT_LIST_META_CONTEXT = 9;
    private static final int OPT_SET_META_CONTEXT = 10;

    private static final int REP_ACK = 1;
    private static final int REP_INFO = 3;
    private static final int REP_META_CONTEXT = 4;
    private static final short INFO_EXPORT = 0;
    private static final short INFO_BLOCK_SIZE = 3;

    /** HAS_FLAGS, READ_ONLY and CAN_MULTI_CONN. */
    private static final short TRANSMISSION_FLAGS = 1 | 1 << 1 | 1 << 8;

    interface Exports {
        Export open(String name) throws NbdException;
    }

    /** The export that the metadata contexts were selected for. */
    private record Selection(String name, Export export, List<MetadataContext> contexts) {}

    private final ClientStream stream;
    private final Exports exports;
    private final ExportSlots.Slot slot;
    private final Consumer<String> onRefusal;

    /** Present until the client has started TLS. */
    private Optional<SSLSocketFactory> pendingTls;

    private int clientFlags;
    private int option;
    private boolean isStructured;
    private @Nullable Selection selection;

    /**
     * @param tls empty if the cluster is open
     */
    Negotiation(
            ClientStream stream,
            Optional<SSLSocketFactory> tls,
            Exports exports,
            ExportSlots.Slot slot,
            Consumer<String> onRefusal) {
        this.stream = stream;
        this.pendingTls = tls;
        this.exports = exports;
        this.slot = slot;
        this.onRefusal = onRefusal;
    }

    /** Empty if the client gives up. */
    Optional<Transmission> run() throws IOException {
        stream.closeAfter(TIMEOUT);
        greet();
        for (int count = 0; count < OPTIONS_MAX; count++) {
            ByteBuffer data = readOption();
            if (option == OPT_ABORT) {
                reply(REP_ACK, new byte[0]);
                return Optional.empty();
            }
            try {
                Optional<Transmission> chosen = handle(data);
                if (chosen.isPresent()) {
                    return chosen;
                }
            } catch (NbdException e) {
                refuse(e);
            } catch (BufferUnderflowException _) {
                refuse(new NbdException(NbdException.Kind.INVALID, "the option is truncated"));
            }
        }
        throw new ProtocolException("more than " + OPTIONS_MAX + " options");
    }

    private void greet() throws IOException {
        DataOutputStream out = stream.out();
        out.writeLong(NBD_MAGIC);
        out.writeLong(OPTION_MAGIC);
        out.writeShort(FIXED_NEWSTYLE | NO_ZEROES);
        out.flush();
        clientFlags = stream.in().readInt();
        if ((clientFlags & ~NO_ZEROES) != FIXED_NEWSTYLE) {
            throw new ProtocolException("the client does not use NBD's fixed newstyle negotiation");
        }
    }

    private ByteBuffer readOption() throws IOException {
        DataInputStream in = stream.in();
        if (in.readLong() != OPTION_MAGIC) {
            throw new ProtocolException("an option has the wrong magic number");
        }
        option = in.readInt();
        int length = in.readInt();
        if (length < 0 || length > OPTION_BYTES_MAX) {
            String problem = "an option has more than " + OPTION_BYTES_MAX + " bytes";
            refuse(new NbdException(NbdException.Kind.INVALID, problem));
            throw new ProtocolException(problem);
        }
        byte[] data = new byte[length];
        in.readFully(data);
        return ByteBuffer.wrap(data);
    }

    private Optional<Transmission> handle(ByteBuffer data) throws IOException, NbdException {
        if (pendingTls.isPresent() && option != OPT_STARTTLS) {
            throw new NbdException(
                    NbdException.Kind.TLS_REQUIRED, "the cluster is secure; connect with nbds://");
        }
        switch (option) {
            case OPT_GO, OPT_EXPORT_NAME -> {
                return Optional.of(
                        choose(
                                option == OPT_GO
                                        ? string(data)
                                        : new String(data.array(), StandardCharsets.UTF_8)));
            }
            case OPT_STARTTLS -> startTls();
            case OPT_INFO -> describe(exports.open(string(data)));
            case OPT_STRUCTURED_REPLY -> {
                isStructured = true;
                reply(REP_ACK, new byte[0]);
            }
            case OPT_LIST_META_CONTEXT -> listContexts(data);
            case OPT_SET_META_CONTEXT -> selectContexts(data);
            case OPT_LIST ->
                    throw new NbdException(
                            NbdException.Kind.FORBIDDEN,
                            "exports are not listed; use 'ashlar snapshot list'");
            default ->
                    throw new NbdException(
                            NbdException.Kind.UNSUPPORTED, "the option is not supported");
        }
        return Optional.empty();
    }

    private void startTls() throws IOException, NbdException {
        SSLSocketFactory factory =
                pendingTls.orElseThrow(() ->
                        new NbdException(
                                NbdException.Kind.INVALID,
                                "TLS is already active, or the cluster is open and needs nbd://"));
        reply(REP_ACK, new byte[0]);
        stream.startTls(factory);
        pendingTls = Optional.empty();
    }

    private Transmission choose(String name) throws IOException, NbdException {
        Selection chosen =
                selection != null && selection.name.equals(name)
                        ? selection
                        : new Selection(name, exports.open(name), List.of());
        slot.take(chosen.export.tenant());
        if (option == OPT_GO) {
            describe(chosen.export);
        } else {
            DataOutputStream out = stream.out();
            out.writeLong(chosen.export.bytes());
            out.writeShort(TRANSMISSION_FLAGS);
            out.write(new byte[(clientFlags & NO_ZEROES) == 0 ? ZEROES_BYTES : 0]);
            out.flush();
        }
        return new Transmission(stream, chosen.export, isStructured, chosen.contexts);
    }

    private void describe(Export export) throws IOException {
        reply(
                REP_INFO,
                ByteBuffer.allocate(12)
                        .putShort(INFO_EXPORT)
                        .putLong(export.bytes())
                        .putShort(TRANSMISSION_FLAGS)
                        .array());
        reply(
                REP_INFO,
                ByteBuffer.allocate(14)
                        .putShort(INFO_BLOCK_SIZE)
                        .putInt(1)
                        .putInt(Sizes.BLOCK_BYTES)
                        .putInt(Transmission.READ_BYTES_MAX)
                        .array());
        reply(REP_ACK, new byte[0]);
    }

    private void listContexts(ByteBuffer data) throws IOException, NbdException {
        Export export = exports.open(string(data));
        List<String> queries = queries(data);
        List<String> names = new ArrayList<>(List.of(MetadataContext.ALLOCATION));
        export.otherSnapshots().forEach(name -> names.add(MetadataContext.CHANGES + name));
        for (String name : names) {
            if (queries.isEmpty()
                    || queries.stream()
                            .anyMatch(query ->
                                    query.endsWith(":")
                                            ? name.startsWith(query)
                                            : name.equals(query))) {
                replyContext(0, name);
            }
        }
        reply(REP_ACK, new byte[0]);
    }

    private void selectContexts(ByteBuffer data) throws IOException, NbdException {
        selection = null;
        if (!isStructured) {
            throw new NbdException(
                    NbdException.Kind.INVALID, "metadata contexts need structured replies");
        }
        String name = string(data);
        Export export = exports.open(name);
        SequencedMap<String, MetadataContext> found = new LinkedHashMap<>();
        for (String query : queries(data)) {
            MetadataContext.find(export, query).ifPresent(context -> found.put(query, context));
        }
        int id = 0;
        for (String query : found.keySet()) {
            replyContext(id++, query);
        }
        selection = new Selection(name, export, List.copyOf(found.values()));
        reply(REP_ACK, new byte[0]);
    }

    private static List<String> queries(ByteBuffer data) throws NbdException {
        int count = data.getInt();
        if (count < 0 || count > CONTEXTS_MAX) {
            throw new NbdException(
                    NbdException.Kind.INVALID,
                    "ask for at most " + CONTEXTS_MAX + " metadata contexts");
        }
        List<String> queries = new ArrayList<>();
        while (queries.size() < count) {
            queries.add(string(data));
        }
        return queries;
    }

    private static String string(ByteBuffer data) {
        int length = data.getInt();
        if (length < 0 || length > data.remaining()) {
            throw new BufferUnderflowException();
        }
        byte[] text = new byte[length];
        data.get(text);
        return new String(text, StandardCharsets.UTF_8);
    }

    private void replyContext(int id, String name) throws IOException {
        byte[] text = name.getBytes(StandardCharsets.UTF_8);
        reply(
                REP_META_CONTEXT,
                ByteBuffer.allocate(Integer.BYTES + text.length).putInt(id).put(text).array());
    }

    private void refuse(NbdException error) throws IOException {
        if (option == OPT_EXPORT_NAME) {
            throw new ProtocolException(error.getMessage()); // this option has no error reply
        }
        if (error.kind == NbdException.Kind.FORBIDDEN
                || error.kind == NbdException.Kind.TLS_REQUIRED) {
            onRefusal.accept(error.getMessage());
        }
        reply(error.kind.optionReply, error.text());
    }

    private void reply(int type, byte[] data) throws IOException {
        DataOutputStream out = stream.out();
        out.writeLong(REPLY_MAGIC);
        out.writeInt(option);
        out.writeInt(type);
        out.writeInt(data.length);
        out.write(data);
        out.flush();
    }
}
