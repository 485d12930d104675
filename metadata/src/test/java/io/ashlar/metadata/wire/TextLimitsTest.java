package io.ashlar.metadata.wire;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import io.ashlar.common.data.WireFormatException;
import io.ashlar.metadata.machine.ControlStateMachine;
import io.ashlar.metadata.machine.Tenants;
import io.ashlar.metadata.model.Command;
import io.ashlar.metadata.model.Outcome;
import io.ashlar.metadata.rules.Result;
import io.ashlar.metadata.state.ControlState;
import io.ashlar.metadata.wire.proto.Proto;
import io.ashlar.metadata.wire.schema.ProtoCodec;
import io.ashlar.metadata.wire.schema.ProtoFields;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

/** The encoding does not limit the texts of a command, so the rules must. */
class TextLimitsTest {
    private static final String LONG = "a".repeat(100_000);

    @Test
    void noCommandPutsALongTextIntoTheState() {
        Set<String> unlimited = new TreeSet<>();
        for (int seed = 0; seed < 3; seed++) {
            var tenants = new Tenants(6);
            var commands = new RandomCommands(seed);
            var samples = new Samples(seed);
            for (int i = 0; i < 600; i++) {
                ControlState state = tenants.state();
                Command command = i % 2 == 0 ? commands.next(state) : samples.command();
                if (tenants.cluster.apply(command) instanceof Outcome.Applied) {
                    lengthened(message(command))
                            .forEach((field, variant) -> {
                                if (isStored(state, variant)) {
                                    unlimited.add(field);
                                }
                            });
                }
            }
        }
        assertThat(unlimited).isEmpty();
    }

    private static Message message(Command command) {
        ByteBuf bytes = Unpooled.buffer();
        ProtoCodec.write(bytes, command);
        return ProtoFields.read(bytes, Proto.Command.parser());
    }

    /** A copy of the message for each of its texts, by the path of that field. */
    private static Map<String, Message> lengthened(Message message) {
        Map<String, Message> variants = new TreeMap<>();
        for (FieldDescriptor field : message.getDescriptorForType().getFields()) {
            boolean isAbsent =
                    field.isRepeated()
                            ? message.getRepeatedFieldCount(field) == 0
                            : field.hasPresence() && !message.hasField(field);
            if (isAbsent) {
                continue;
            }
            Object value =
                    field.isRepeated()
                            ? message.getRepeatedField(field, 0)
                            : message.getField(field);
            Map<String, ?> values =
                    switch (value) {
                        case String _ -> Map.of("", LONG);
                        case Message inner -> lengthened(inner);
                        default -> Map.of();
                    };
            values.forEach((path, other) ->
                    variants.put(
                            "." + field.getName() + path,
                            (field.isRepeated()
                                            ? message.toBuilder().setRepeatedField(field, 0, other)
                                            : message.toBuilder().setField(field, other))
                                    .build()));
        }
        return variants;
    }

    private static boolean isStored(ControlState state, Message message) {
        ByteBuf bytes = Unpooled.buffer();
        ProtoFields.write(bytes, message);
        Command command;
        try {
            command = ProtoCodec.readCommand(bytes);
        } catch (WireFormatException | IllegalArgumentException refused) {
            return false;
        }
        Result result = ControlStateMachine.apply(state, state.index() + 1, command);
        if (!(result.outcome() instanceof Outcome.Applied)) {
            return false;
        }
        ProtoCodec.write(bytes.clear(), result.state());
        return bytes.toString(StandardCharsets.ISO_8859_1).contains(LONG);
    }
}
