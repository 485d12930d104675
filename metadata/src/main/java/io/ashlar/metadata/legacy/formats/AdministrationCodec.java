package io.ashlar.metadata.legacy.formats;

import io.ashlar.common.data.Wire;
import io.ashlar.common.data.WireFormatException;
import io.ashlar.metadata.access.AdminRequest;
import io.ashlar.metadata.access.Administration;
import io.ashlar.metadata.access.AuditEntry;
import io.ashlar.metadata.access.DoneRequest;
import io.ashlar.metadata.model.Limits;
import io.netty.buffer.ByteBuf;
import java.util.List;

/**
 * The audit log and the idempotency keys, within commands and snapshots.
 *
 * <pre>
 * entries of the audit log, 4; then for each:
 *   index, 8; millis, 8; node, 2; address, user, action, detail, texts; since version 20 token, text
 * requests with a key, 4; then for each:
 *   key, text; index, 8; digest, 8; values, 4, and each, 8; status, 2; answer, text
 * </pre>
 */
final class AdministrationCodec {

    private static final int REQUEST_BYTES_MIN = 26;

    /** The UTF-8 size of the longest response. */
    private static final int ANSWER_BYTES_MAX = 3 * Limits.ANSWER_MAX;

    private AdministrationCodec() {}

    static void writeRequest(ByteBuf out, AdminRequest request) {
        Fields.writeText(out, request.key());
        out.writeInt(request.step()).writeLong(request.digest());
        Fields.writeNode(out, request.node());
        out.writeLong(request.millis());
        Fields.writeText(out, request.address());
        Fields.writeText(out, request.user());
        Fields.writeText(out, request.action());
        Fields.writeText(out, request.detail());
    }

    static AdminRequest readRequest(ByteBuf in, boolean hasToken) {
        String token = hasToken ? Fields.readText(in) : "";
        if (hasToken && token.isEmpty()) {
            throw new WireFormatException("a token without a name");
        }
        return new AdminRequest(
                Fields.readText(in),
                Wire.readInt(in),
                Wire.readLong(in),
                Fields.readNode(in),
                Wire.readLong(in),
                Fields.readText(in),
                Fields.readText(in),
                Fields.readText(in),
                Fields.readText(in),
                token);
    }

    /**
     * @throws IllegalArgumentException if it is too long
     */
    static void writeAnswer(ByteBuf out, String answer) {
        int start = out.writerIndex();
        Wire.writeString(out, answer);
        io.ashlar.common.Check.argument(
                out.writerIndex() - start - 2 <= ANSWER_BYTES_MAX,
                "answer of more than %s bytes",
                ANSWER_BYTES_MAX);
    }

    static String readAnswer(ByteBuf in) {
        return Wire.readString(in, ANSWER_BYTES_MAX);
    }

    static void write(ByteBuf out, Administration administration) {
        out.writeInt(administration.audit().size());
        for (AuditEntry entry : administration.audit()) {
            out.writeLong(entry.index()).writeLong(entry.millis());
            Fields.writeNode(out, entry.node());
            Fields.writeText(out, entry.address());
            Fields.writeText(out, entry.user());
            Fields.writeText(out, entry.action());
            Fields.writeText(out, entry.detail());
            Fields.writeText(out, entry.token());
        }
        out.writeInt(administration.requests().size());
        administration
                .requests()
                .forEach((key, request) -> {
                    Fields.writeText(out, key);
                    out.writeLong(request.index())
                            .writeLong(request.digest())
                            .writeInt(request.values().size());
                    request.values().forEach(out::writeLong);
                    out.writeShort(request.status());
                    writeAnswer(out, request.answer());
                });
    }

    static Administration read(ByteBuf in, boolean hasTokens) {
        return new Administration(
                Fields.readAll(in, () -> readEntry(in, hasTokens)),
                Fields.readMap(
                        in, REQUEST_BYTES_MIN, Fields::readText, AdministrationCodec::readDone),
                List.of(),
                Administration.VOTERS_AUTO);
    }

    private static AuditEntry readEntry(ByteBuf in, boolean hasToken) {
        return new AuditEntry(
                Wire.readLong(in),
                Wire.readLong(in),
                Fields.readNode(in),
                Fields.readText(in),
                Fields.readText(in),
                Fields.readText(in),
                Fields.readText(in),
                hasToken ? Fields.readText(in) : "");
    }

    private static DoneRequest readDone(ByteBuf in) {
        return new DoneRequest(
                Wire.readLong(in),
                Wire.readLong(in),
                Fields.readAll(in, () -> Wire.readLong(in)),
                Wire.readShort(in),
                readAnswer(in));
    }
}
