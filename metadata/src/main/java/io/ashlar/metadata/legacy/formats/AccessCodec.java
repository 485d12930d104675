package io.ashlar.metadata.legacy.formats;

import io.ashlar.common.NodeId;
import io.ashlar.common.data.Wire;
import io.ashlar.common.data.WireFormatException;
import io.ashlar.metadata.access.Access;
import io.ashlar.metadata.access.ApiToken;
import io.ashlar.metadata.access.Role;
import io.netty.buffer.ByteBuf;
import java.util.List;
import java.util.TreeMap;

/**
 * API tokens and the keys of nodes, within commands and snapshots.
 *
 * <pre>
 * token         name, role, hash, texts; created, 8; expires, 8
 * tokens        count, 4; each token
 * node keys     count, 4; then for each: node, 2; key, text
 * revoked keys  count, 4; each key, text
 * </pre>
 */
final class AccessCodec {
    private static final int TOKEN_BYTES_MIN = 22;
    private static final int NODE_KEY_BYTES_MIN = 4;

    private AccessCodec() {}

    static void writeToken(ByteBuf out, ApiToken token) {
        Fields.writeText(out, token.name());
        Fields.writeText(out, token.role().label());
        Fields.writeText(out, token.hash());
        out.writeLong(token.createdMillis()).writeLong(token.expiresMillis());
    }

    static ApiToken readToken(ByteBuf in) {
        return new ApiToken(
                Fields.readText(in),
                role(Fields.readText(in)),
                Fields.readText(in),
                Wire.readLong(in),
                Wire.readLong(in));
    }

    static Role role(String label) {
        return Role.named(label)
                .orElseThrow(() -> new WireFormatException("unknown role of a token"));
    }

    static void write(ByteBuf out, Access access) {
        Fields.writeAll(out, access.tokens().values(), token -> writeToken(out, token));
        out.writeInt(access.nodeKeys().size());
        access.nodeKeys()
                .forEach((node, key) -> {
                    Fields.writeNode(out, node);
                    Fields.writeText(out, key);
                });
        Fields.writeAll(out, access.revokedKeys(), key -> Fields.writeText(out, key));
    }

    static Access read(ByteBuf in) {
        TreeMap<String, ApiToken> tokens =
                Fields.readKeyed(in, TOKEN_BYTES_MIN, AccessCodec::readToken, ApiToken::name);
        TreeMap<NodeId, String> nodeKeys =
                Fields.readMap(in, NODE_KEY_BYTES_MIN, Fields::readNode, Fields::readText);
        List<String> revoked = Fields.readAll(in, () -> Fields.readText(in));
        return new Access(tokens, nodeKeys, revoked);
    }
}
