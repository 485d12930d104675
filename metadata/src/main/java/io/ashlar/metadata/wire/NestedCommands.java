package io.ashlar.metadata.wire;

import com.google.protobuf.ByteString;
import io.ashlar.common.data.WireFormatException;
import io.ashlar.metadata.model.Command;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;

/** A command of any format version within a protobuf message. */
final class NestedCommands {
    /** Bounds the recursion of the decoder. */
    private static final int DEPTH_MAX = 4;

    private static final ScopedValue<Integer> DEPTH = ScopedValue.newInstance();

    private NestedCommands() {}

    static ByteString write(Command command) {
        ByteBuf out = Unpooled.buffer();
        try {
            CommandFormat.write(out, command);
            return ByteString.copyFrom(ByteBufUtil.getBytes(out));
        } finally {
            out.release();
        }
    }

    private static Command read(ByteString bytes) {
        int depth = DEPTH.orElse(0) + 1;
        if (depth > DEPTH_MAX) {
            throw new WireFormatException("commands are nested too deeply");
        }
        ByteBuf in = Unpooled.wrappedBuffer(bytes.toByteArray());
        Command command = ScopedValue.where(DEPTH, depth).call(() -> CommandFormat.read(in));
        if (in.isReadable()) {
            throw new WireFormatException("bytes after a nested command");
        }
        return command;
    }

    static <T extends Command> T read(ByteString bytes, Class<T> type) {
        Command command = read(bytes);
        if (!type.isInstance(command)) {
            throw new WireFormatException("a nested command that is no " + type.getSimpleName());
        }
        return type.cast(command);
    }
}
