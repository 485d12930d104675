package io.ashlar.metadata.wire.schema;

import io.ashlar.metadata.model.Command;
import io.ashlar.metadata.model.SessionImage;
import io.ashlar.metadata.state.ControlState;
import io.ashlar.metadata.wire.proto.Proto;
import io.netty.buffer.ByteBuf;

/** Commands and the contents of snapshots in format version 6, each as in {@link ProtoFields}. */
public final class ProtoCodec {
    private ProtoCodec() {}

    public static void write(ByteBuf out, Command command) {
        ProtoFields.write(out, ProtoMapper.writeCommand(command));
    }

    public static void write(ByteBuf out, ControlState state) {
        ProtoFields.write(out, ProtoMapper.writeControlState(state));
    }

    public static void write(ByteBuf out, SessionImage sessions) {
        ProtoFields.write(out, ProtoMapper.writeSessions(sessions));
    }

    public static Command readCommand(ByteBuf in) {
        return ProtoMapper.readCommand(ProtoFields.read(in, Proto.Command.parser()));
    }

    static Command command(byte[] message) {
        return ProtoMapper.readCommand(ProtoFields.parse(message, Proto.Command.parser()));
    }

    public static ControlState readState(ByteBuf in) {
        return ProtoMapper.readControlState(ProtoFields.read(in, Proto.ControlState.parser()));
    }

    public static SessionImage readSessions(ByteBuf in) {
        return ProtoMapper.readSessions(ProtoFields.read(in, Proto.Sessions.parser()));
    }
}
