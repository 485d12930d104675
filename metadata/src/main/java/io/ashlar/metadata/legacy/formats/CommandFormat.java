package io.ashlar.metadata.legacy.formats;

import io.ashlar.common.data.WireFormatException;
import io.ashlar.metadata.model.Command;
import io.ashlar.metadata.snapshots.SnapshotCommand;
import io.ashlar.metadata.volumes.VolumeCommand;
import io.ashlar.metadata.wire.proto.Proto;
import io.ashlar.metadata.wire.schema.ProtoFields;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.util.Collections;
import java.util.SortedMap;

/**
 * A command as bytes: those of format version 1 in their frozen encoding, and all later ones as a
 * message of {@code control.proto}.
 */
final class CommandFormat {
    private static final CommandCodec CODEC =
            new CommandCodec(
                    (out, command) -> ProtoFields.write(out, toMessage(command)),
                    in -> fromMessage(ProtoFields.read(in, Proto.Command.parser())));

    private CommandFormat() {}

    static void write(ByteBuf out, Command command) {
        CODEC.write(out, command);
    }

    static Command read(ByteBuf in) {
        return CODEC.read(in);
    }

    /** Labels and locks were added to commands of version 1, so their messages enclose the rest. */
    static Proto.Command toMessage(Command command) {
        return switch (command) {
            case VolumeCommand.CreateVolume c ->
                    labeled(c.withLabels(Collections.emptySortedMap()), c.labels());
            case SnapshotCommand.CreateLabeled c -> labeled(c.creation(), c.labels());
            case SnapshotCommand.SetSchedule(var schedule) -> {
                var message = Proto.Command.newBuilder();
                message.getSetLockingScheduleBuilder()
                        .setChange(
                                Format5Schema.write(
                                        new SnapshotCommand.SetSchedule(
                                                schedule.withLockSeconds(0))))
                        .setSeconds(schedule.lockSeconds());
                yield message.build();
            }
            default -> ProtoMapper.writeCommand(command);
        };
    }

    private static Proto.Command labeled(Command creation, SortedMap<String, String> labels) {
        var message = Proto.Command.newBuilder();
        var labeled = message.getCreateLabeledBuilder().setCreation(Format5Schema.write(creation));
        labels.forEach((key, value) -> labeled.addLabelsBuilder().setKey(key).setValue(value));
        return message.build();
    }

    private static Command fromMessage(Proto.Command message) {
        if (message.hasCreateLabeled()) {
            return fromMessage(message.getCreateLabeled());
        }
        if (message.hasSetLockingSchedule()) {
            Proto.WithLock lock = message.getSetLockingSchedule();
            var change = Format5Schema.read(lock.getChange(), SnapshotCommand.SetSchedule.class);
            return new SnapshotCommand.SetSchedule(
                    change.schedule().withLockSeconds(lock.getSeconds()));
        }
        return ProtoMapper.readCommand(message);
    }

    private static Command fromMessage(Proto.CreateLabeled message) {
        ByteBuf in = Unpooled.wrappedBuffer(message.getCreation().toByteArray());
        Command creation = CODEC.readNested(in);
        if (in.isReadable()) {
            throw new WireFormatException(in.readableBytes() + " bytes after a nested command");
        }
        SortedMap<String, String> labels =
                ProtoFields.sortedMap(
                        message.getLabelsList(), Proto.Label::getKey, Proto.Label::getValue);
        return creation instanceof VolumeCommand.CreateVolume volume && volume.labels().isEmpty()
                ? volume.withLabels(labels)
                : new SnapshotCommand.CreateLabeled(creation, labels);
    }
}
