package io.ashlar.metadata.wire;

import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import com.google.protobuf.Parser;
import io.ashlar.common.data.Wire;
import io.ashlar.common.data.WireFormatException;
import io.ashlar.metadata.wire.frozen.Fields;
import io.netty.buffer.ByteBuf;
import java.util.List;

/**
 * A protobuf message within a {@link Frame}: its length, 4 bytes, and the message. The bytes are
 * deterministic, because protobuf writes fields by number and {@code control.proto} has no maps.
 */
final class ProtoFields {
    private ProtoFields() {}

    static void write(ByteBuf out, Message message) {
        byte[] bytes = message.toByteArray();
        out.writeInt(bytes.length).writeBytes(bytes);
    }

    /**
     * @throws WireFormatException if it is malformed or has unknown fields; a node that skipped
     *     them would compute another state than its peers
     */
    static <T extends Message> T read(ByteBuf in, Parser<T> parser) {
        byte[] bytes = new byte[Wire.readCount(in, Integer.MAX_VALUE, 1)];
        in.readBytes(bytes);
        try {
            T message = parser.parseFrom(bytes);
            refuseUnknownFields(message);
            return message;
        } catch (InvalidProtocolBufferException e) {
            throw new WireFormatException("malformed protobuf message: " + e.getMessage());
        }
    }

    private static void refuseUnknownFields(Object value) {
        if (value instanceof List<?> repeated) {
            repeated.forEach(ProtoFields::refuseUnknownFields);
        } else if (value instanceof Message message) {
            var unknown = message.getUnknownFields().asMap().keySet();
            if (!unknown.isEmpty()) {
                throw Fields.unknown(
                        message.getDescriptorForType().getName() + " field",
                        unknown.iterator().next());
            }
            message.getAllFields().values().forEach(ProtoFields::refuseUnknownFields);
        }
    }
}
