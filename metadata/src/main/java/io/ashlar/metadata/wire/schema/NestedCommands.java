package io.ashlar.metadata.wire.schema;

import io.ashlar.common.data.WireFormatException;
import io.ashlar.metadata.model.Command;
import java.util.function.Supplier;

/** Decodes a command within another. */
public final class NestedCommands {
    private static final ScopedValue<Integer> DEPTH = ScopedValue.newInstance();

    private NestedCommands() {}

    /**
     * @param depthMax bounds the recursion of the decoder
     */
    public static <T extends Command> T read(
            Class<T> type, int depthMax, Supplier<Command> decoder) {
        int depth = DEPTH.orElse(0) + 1;
        if (depth > depthMax) {
            throw new WireFormatException("commands are nested too deeply");
        }
        Command command = ScopedValue.where(DEPTH, depth).call(decoder::get);
        if (!type.isInstance(command)) {
            throw new WireFormatException("a nested command that is no " + type.getSimpleName());
        }
        return type.cast(command);
    }
}
