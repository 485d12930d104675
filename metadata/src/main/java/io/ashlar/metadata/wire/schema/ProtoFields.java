package io.ashlar.metadata.wire.schema;

import com.google.protobuf.DiscardUnknownFieldsParser;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import com.google.protobuf.Parser;
import io.ashlar.common.data.Wire;
import io.ashlar.common.data.WireFormatException;
import io.netty.buffer.ByteBuf;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * A protobuf message within a frame: its length, 4 bytes, and the message. The bytes are
 * deterministic, because protobuf writes fields by number and {@code control.proto} has no maps.
 */
public final class ProtoFields {
    private ProtoFields() {}

    public static void write(ByteBuf out, Message message) {
        byte[] bytes = message.toByteArray();
        out.writeInt(bytes.length).writeBytes(bytes);
    }

    /**
     * @throws WireFormatException if it is malformed or has unknown fields; a node that skipped
     *     them would compute another state than its peers
     */
    public static <T extends Message> T read(ByteBuf in, Parser<T> parser) {
        byte[] bytes = new byte[Wire.readCount(in, Integer.MAX_VALUE, 1)];
        in.readBytes(bytes);
        return parse(bytes, parser);
    }

    static <T extends Message> T parse(byte[] bytes, Parser<T> parser) {
        try {
            T message = DiscardUnknownFieldsParser.wrap(parser).parseFrom(bytes);
            if (message.getSerializedSize() != bytes.length) {
                refuseUnknownFields(parser.parseFrom(bytes)); // by reflection, which is slow
            }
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
                throw new WireFormatException(
                        "%s field %s was written by a newer Ashlar: upgrade this node"
                                .formatted(
                                        message.getDescriptorForType().getName(),
                                        unknown.iterator().next()));
            }
            message.getAllFields().values().forEach(ProtoFields::refuseUnknownFields);
        }
    }

    // The generated ProtoMapper calls the methods below. All collections are unmodifiable.

    public static <M, E> List<E> list(Collection<M> messages, Function<M, E> element) {
        return messages.stream().map(element).toList();
    }

    public static <M, E extends Comparable<E>> SortedSet<E> sortedSet(
            List<M> messages, Function<M, E> element) {
        return Collections.unmodifiableSortedSet(new TreeSet<>(list(messages, element)));
    }

    public static <M, K extends Comparable<K>, V> SortedMap<K, V> sortedMap(
            List<M> messages, Function<M, K> key, Function<M, V> value) {
        SortedMap<K, V> map = new TreeMap<>();
        messages.forEach(each -> map.put(key.apply(each), value.apply(each)));
        return Collections.unmodifiableSortedMap(map);
    }

    /** Each value is made from all messages with its key. */
    public static <M, K extends Comparable<K>, V> SortedMap<K, V> grouped(
            List<M> messages, Function<M, K> key, Function<List<M>, V> value) {
        var groups = List.copyOf(messages.stream().collect(Collectors.groupingBy(key)).entrySet());
        return sortedMap(groups, Map.Entry::getKey, group -> value.apply(group.getValue()));
    }

    public static <E extends Enum<E>> E constant(E[] constants, int ordinal) {
        if (ordinal < 0 || ordinal >= constants.length) {
            throw new WireFormatException(
                    "an unknown " + constants.getClass().getComponentType().getSimpleName());
        }
        return constants[ordinal];
    }

    public static WireFormatException noCase(Message message) {
        return new WireFormatException(
                "a " + message.getDescriptorForType().getName() + " without a kind");
    }

    public static IllegalArgumentException noEncoding(Object value) {
        return new IllegalArgumentException("no encoding for " + value.getClass());
    }
}
