package io.ashlar.metadata.wire;

import io.ashlar.metadata.health.ClusterEvent;
import io.ashlar.metadata.wire.proto.Proto;
import java.util.List;

/** Cluster events, in commands and in the state. */
final class ProtoEventCodec {
    private ProtoEventCodec() {}

    static List<Proto.ClusterEvent> toMessages(List<ClusterEvent> events) {
        return events.stream().map(ProtoEventCodec::toMessage).toList();
    }

    private static Proto.ClusterEvent toMessage(ClusterEvent event) {
        return Proto.ClusterEvent.newBuilder()
                .setCode(event.code())
                .setSubject(event.subject())
                .setCritical(event.isCritical())
                .setMessage(event.message())
                .setBeganMillis(event.beganMillis())
                .setEndedMillis(event.endedMillis())
                .build();
    }

    static List<ClusterEvent> read(List<Proto.ClusterEvent> messages) {
        return messages.stream().map(ProtoEventCodec::read).toList();
    }

    private static ClusterEvent read(Proto.ClusterEvent event) {
        return new ClusterEvent(
                event.getCode(),
                event.getSubject(),
                event.getCritical(),
                event.getMessage(),
                event.getBeganMillis(),
                event.getEndedMillis());
    }
}
