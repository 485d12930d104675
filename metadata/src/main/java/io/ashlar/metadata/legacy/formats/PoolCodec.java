package io.ashlar.metadata.legacy.formats;

import io.ashlar.common.data.Wire;
import io.ashlar.metadata.cluster.Compression;
import io.ashlar.metadata.cluster.Pool;
import io.netty.buffer.ByteBuf;

/**
 * Pools in snapshots.
 *
 * <pre>
 * id, 4; name, text; groups, 4; replicas, 4; inSyncMin, 4; compression, 1
 * </pre>
 */
final class PoolCodec {
    static final int BYTES_MIN = 18;

    private static final int NONE = 0;
    private static final int LZ4 = 1;

    private PoolCodec() {}

    static void write(ByteBuf out, Pool pool) {
        out.writeInt(pool.id());
        Fields.writeText(out, pool.name());
        out.writeInt(pool.pgCount()).writeInt(pool.replicas()).writeInt(pool.inSyncMin());
        writeCompression(out, pool.compression());
    }

    static Pool read(ByteBuf in) {
        return new Pool(
                Wire.readInt(in),
                Fields.readText(in),
                Wire.readInt(in),
                Wire.readInt(in),
                Wire.readInt(in),
                readCompression(in));
    }

    static void writeCompression(ByteBuf out, Compression compression) {
        out.writeByte(
                switch (compression) {
                    case NONE -> NONE;
                    case LZ4 -> LZ4;
                });
    }

    static Compression readCompression(ByteBuf in) {
        int code = Wire.readByte(in);
        return switch (code) {
            case NONE -> Compression.NONE;
            case LZ4 -> Compression.LZ4;
            default -> throw Fields.unknown("compression", code);
        };
    }
}
