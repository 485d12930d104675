package io.ashlar.metadata.wire.legacy;

import io.ashlar.common.NodeId;
import io.ashlar.common.data.Wire;
import io.ashlar.common.data.WireFormatException;
import io.ashlar.metadata.access.Access;
import io.ashlar.metadata.access.ApiToken;
import io.ashlar.metadata.access.Role;
import io.netty.buffer.ByteBuf;
import java.util.ArrayList;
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
public final class AccessCodec {
    private static final int TOKEN_BYTES_MIN = 22;
    private static final int NODE_KEY_BYTES_MIN = 4;
    private static final int TEXT_BYTES_MIN = 2;

    private AccessCodec() {}

    public static void writeToken(ByteBuf out, ApiToken token) {
        Fields.writeText(out, token.name());
        Fields.writeText(out, token.role().label());
        Fields.writeText(out, token.hash());
        out.writeLong(token.createdMillis()).writeLong(token.expiresMillis());
    }

    public static ApiToken readToken(ByteBuf in) {
        return new ApiToken(
                Fields.readText(in),
                role(Fields.readText(in)),
                Fields.readText(in),
                Wire.readLong(in),
                Wire.readLong(in));
    }

    public static Role role(String label) {
        return Role.named(label)
                .orElseThrow(() -> new WireFormatException("unknown role of a token"));
    }

    public static void write(ByteBuf out, Access access) {
        out.writeInt(access.tokens().size());
        access.tokens().values().forEach(token -> writeToken(out, token));
        out.writeInt(access.nodeKeys().size());
        access.nodeKeys()
                .forEach((node, key) -> {
                    Fields.writeNode(out, node);
                    Fields.writeText(out, key);
                });
        out.writeInt(access.revokedKeys().size());
        access.revokedKeys().forEach(key -> Fields.writeText(out, key));
    }

    public static Access read(ByteBuf in) {
        TreeMap<String, ApiToken> tokens = new TreeMap<>();
        for (int i = Fields.readStateCount(in, TOKEN_BYTES_MIN); i > 0; i--) {
            ApiToken token = readToken(in);
            Fields.putNew(tokens, token.name(), token);
        }
        TreeMap<NodeId, String> nodeKeys = new TreeMap<>();
        for (int i = Fields.readStateCount(in, NODE_KEY_BYTES_MIN); i > 0; i--) {
            Fields.putNew(nodeKeys, Fields.readNode(in), Fields.readText(in));
        }
        List<String> revoked = new ArrayList<>();
        for (int i = Fields.readStateCount(in, TEXT_BYTES_MIN); i > 0; i--) {
            revoked.add(Fields.readText(in));
        }
        return new Access(tokens, nodeKeys, revoked);
    }
}
