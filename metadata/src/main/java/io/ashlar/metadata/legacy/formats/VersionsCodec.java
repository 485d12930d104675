package io.ashlar.metadata.legacy.formats;

import io.ashlar.common.NodeId;
import io.ashlar.common.data.Wire;
import io.ashlar.common.version.Build;
import io.ashlar.metadata.cluster.Versions;
import io.netty.buffer.ByteBuf;
import java.util.TreeMap;

/**
 * Format versions and builds, within commands and snapshots.
 *
 * <pre>
 * versions: active, 4; builds, 4; then for each: node, 2; build
 * build: software, text; oldest format version, 4; newest, 4
 * </pre>
 */
final class VersionsCodec {
    private static final int NODE_BYTES_MIN = 12;

    private VersionsCodec() {}

    static void writeBuild(ByteBuf out, Build build) {
        Fields.writeText(out, build.software());
        out.writeInt(build.oldestFormat()).writeInt(build.newestFormat());
    }

    static Build readBuild(ByteBuf in) {
        return new Build(Fields.readText(in), Wire.readInt(in), Wire.readInt(in));
    }

    static void write(ByteBuf out, Versions versions) {
        out.writeInt(versions.active()).writeInt(versions.builds().size());
        versions.builds()
                .forEach((node, build) -> {
                    Fields.writeNode(out, node);
                    writeBuild(out, build);
                });
    }

    static Versions read(ByteBuf in) {
        int active = Wire.readInt(in);
        TreeMap<NodeId, Build> builds =
                Fields.readMap(in, NODE_BYTES_MIN, Fields::readNode, VersionsCodec::readBuild);
        return new Versions(active, builds);
    }
}
