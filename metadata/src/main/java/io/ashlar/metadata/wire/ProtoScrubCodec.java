package io.ashlar.metadata.wire;

import io.ashlar.common.ChunkId;
import io.ashlar.common.PgId;
import io.ashlar.common.VolumeId;
import io.ashlar.metadata.cluster.ScrubMark;
import io.ashlar.metadata.wire.proto.Proto;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/** Converts scrub progress to and from the messages of {@code control.proto}. */
final class ProtoScrubCodec {
    private ProtoScrubCodec() {}

    static List<Proto.ScrubMark> toMessages(SortedMap<PgId, ScrubMark> marks) {
        return marks.entrySet().stream().map(e -> toMessage(e.getKey(), e.getValue())).toList();
    }

    private static Proto.ScrubMark toMessage(PgId pg, ScrubMark mark) {
        Proto.ScrubMark.Builder message =
                Proto.ScrubMark.newBuilder()
                        .setPool(pg.pool())
                        .setGroup(pg.index())
                        .setSinceMillis(mark.sinceMillis())
                        .setLightMillis(mark.lightMillis())
                        .setDeepMillis(mark.deepMillis())
                        .setLightPasses(mark.lightPasses());
        mark.deepCursor()
                .ifPresent(chunk ->
                        message.setCursorVolume(chunk.volume().value())
                                .setCursorLayer(chunk.layer())
                                .setCursorIndex(chunk.index()));
        return message.build();
    }

    static SortedMap<PgId, ScrubMark> read(List<Proto.ScrubMark> messages) {
        TreeMap<PgId, ScrubMark> marks = new TreeMap<>();
        for (Proto.ScrubMark message : messages) {
            marks.put(
                    new PgId(message.getPool(), message.getGroup()),
                    new ScrubMark(
                            message.getSinceMillis(),
                            message.getLightMillis(),
                            message.getDeepMillis(),
                            message.getLightPasses(),
                            cursor(message)));
        }
        return marks;
    }

    private static Optional<ChunkId> cursor(Proto.ScrubMark message) {
        return message.getCursorVolume() == 0
                ? Optional.empty()
                : Optional.of(
                        new ChunkId(
                                new VolumeId(message.getCursorVolume()),
                                message.getCursorLayer(),
                                message.getCursorIndex()));
    }
}
