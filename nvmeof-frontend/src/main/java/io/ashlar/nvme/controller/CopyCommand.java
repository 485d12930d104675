package io.ashlar.nvme.controller;

import io.ashlar.common.data.Payload;
import io.ashlar.nvme.command.IdentifyNamespace;
import io.ashlar.nvme.command.Status;
import io.ashlar.volume.IoRequest;
import io.ashlar.volume.VolumeInfo;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.util.ArrayList;
import java.util.List;

/**
 * Copy with source range entries of format 0, NVM command set section 3.2.2. It reads all ranges
 * and then writes once, so a failed read leaves the destination unchanged. Owned by the queue's
 * shard.
 */
final class CopyCommand {
    private static final int ENTRY_BYTES = 32;
    private static final int ENTRY_FIRST_BLOCK = 8;
    private static final int ENTRY_BLOCKS = 16;

    /** A host may send a buffer for all 256 entries that the command can name. */
    private static final int LIST_BYTES_MAX = 256 * ENTRY_BYTES;

    private final Command command;
    private final VolumeInfo volume;
    private final List<IoRequest.Read> sources = new ArrayList<>();

    private CopyCommand(Command command, VolumeInfo volume) {
        this.command = command;
        this.volume = volume;
    }

    static void start(Command command, VolumeInfo volume) {
        int count = (command.entry().dword12() & 0xFF) + 1;
        int format = command.entry().dword12() >>> 8 & 0x0F;
        if (format != 0) {
            command.fail(Status.INVALID_FIELD);
        } else if (count > IdentifyNamespace.COPY_RANGES_MAX) {
            command.fail(Status.COMMAND_SIZE_LIMIT_EXCEEDED);
        } else {
            command.receive(
                    count * ENTRY_BYTES,
                    LIST_BYTES_MAX,
                    () -> new CopyCommand(command, volume).onList(count));
        }
    }

    private void onList(int count) {
        ByteBuf list = Unpooled.wrappedBuffer(command.detachReceived().toByteArray());
        int blockBytes = volume.logicalBlockBytes();
        int total = 0;
        for (int i = 0; i < count; i++) {
            long first = list.getLongLE(i * ENTRY_BYTES + ENTRY_FIRST_BLOCK);
            int blocks = list.getUnsignedShortLE(i * ENTRY_BYTES + ENTRY_BLOCKS) + 1;
            total += blocks;
            if (total > IdentifyNamespace.COPY_BYTES_MAX / blockBytes) {
                command.fail(Status.COMMAND_SIZE_LIMIT_EXCEEDED);
                return;
            }
            if (!IoCommands.validateRange(command, volume, first, blocks, false)) {
                return;
            }
            sources.add(new IoRequest.Read(volume.id(), first * blockBytes, blocks * blockBytes));
        }
        if (!IoCommands.validateRange(
                command, volume, command.entry().firstBlock(), total, false)) {
            return;
        }
        int bytes = total * blockBytes;
        if (overlapsSource(bytes)) {
            // A retry after a path error would read what the first attempt has overwritten.
            command.fail(Status.OVERLAPPING_IO_RANGE);
        } else {
            command.reserve(bytes, () -> read(0, new byte[bytes], 0));
        }
    }

    private long destination() {
        return command.entry().firstBlock() * volume.logicalBlockBytes();
    }

    private boolean overlapsSource(int bytes) {
        long start = destination();
        return sources.stream()
                .anyMatch(each ->
                        each.offset() < start + bytes && start < each.offset() + each.length());
    }

    private void read(int index, byte[] data, int at) {
        if (index == sources.size()) {
            write(Payload.of(data));
            return;
        }
        IoRequest.Read source = sources.get(index);
        command.submit(
                source,
                result -> {
                    IoCommands.dataOf(result).copyTo(0, data, at, source.length());
                    read(index + 1, data, at + source.length());
                });
    }

    private void write(Payload data) {

        command.submit(
                new IoRequest.Write(volume.id(), destination(), data, IoCommands.isForced(command)),
                _ -> command.succeed());
    }
}
