package io.ashlar.nvme.controller;

import io.ashlar.common.VolumeId;
import io.ashlar.common.data.Payload;
import io.ashlar.nvme.command.IdentifyController;
import io.ashlar.nvme.command.Opcodes;
import io.ashlar.nvme.command.Status;
import io.ashlar.nvme.command.SubmissionEntry;
import io.ashlar.volume.IoRequest;
import io.ashlar.volume.IoResult;
import io.ashlar.volume.VolumeInfo;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The supported part of the NVM command set, revision 1.0. */
final class IoCommands {
    /** Maximum data of one command, as reported in MDTS. */
    static final int BYTES_MAX = 4096 << IdentifyController.MDTS;

    private static final int FORCE_UNIT_ACCESS = 1 << 30;

    private static final int DEALLOCATE = 1 << 25;

    /** Dataset Management: deallocate the ranges. */
    private static final int ATTRIBUTE_DEALLOCATE = 1 << 2;

    private static final int RANGE_BYTES = 16;
    private static final int RANGES_MAX = 256;

    private IoCommands() {}

    static void start(Command command) {
        SubmissionEntry entry = command.entry();
        if (command.queue().fused().take(command)) {
            return;
        }
        if (entry.opcode() == Opcodes.FABRICS && entry.fabricsType() == Opcodes.DISCONNECT) {
            command.queue().disconnect(command);
            return;
        }
        VolumeInfo volume = command.controller().namespaces().find(entry.namespaceId());
        if (!Opcodes.isOfIo(entry.opcode())) {
            command.fail(Status.INVALID_OPCODE);
        } else if (volume == null) {
            command.controller().association().onUnknownUnit(entry.namespaceId());
            command.fail(Status.INVALID_NAMESPACE);
        } else {
            start(command, entry, volume);
        }
    }

    private static void start(Command command, SubmissionEntry entry, VolumeInfo volume) {
        switch (entry.opcode()) {
            case Opcodes.READ, Opcodes.WRITE, Opcodes.COMPARE -> onRange(command, volume, true);
            case Opcodes.WRITE_ZEROES, Opcodes.VERIFY -> onRange(command, volume, false);
            case Opcodes.DATASET_MANAGEMENT -> manage(command, entry, volume);

            case Opcodes.COPY -> CopyCommand.start(command, volume);
            case Opcodes.RESERVATION_REGISTER -> ReservationCommands.register(command, volume);
            case Opcodes.RESERVATION_REPORT -> ReservationCommands.report(command, volume);
            case Opcodes.RESERVATION_ACQUIRE -> ReservationCommands.acquire(command, volume);
            case Opcodes.RESERVATION_RELEASE -> ReservationCommands.release(command, volume);
            default -> command.submit(new IoRequest.Flush(volume.id()), _ -> command.succeed());
        }
    }

    private static void onRange(Command command, VolumeInfo volume, boolean hasData) {
        SubmissionEntry entry = command.entry();
        if (!validateRange(command, volume, entry.firstBlock(), entry.blocks(), hasData)) {
            return;
        }
        long offset = entry.firstBlock() * volume.logicalBlockBytes();
        int bytes = entry.blocks() * volume.logicalBlockBytes();
        switch (entry.opcode()) {
            case Opcodes.READ -> read(command, volume, offset, bytes);
            case Opcodes.WRITE -> write(command, volume, offset, bytes);
            case Opcodes.COMPARE -> compare(command, volume, offset, bytes);
            case Opcodes.VERIFY -> verify(command, volume, offset, bytes);
            default -> writeZeroes(command, volume, offset, bytes);
        }
    }

    /** Validates the range, and fails the command if it is invalid. */
    static boolean validateRange(
            Command command, VolumeInfo volume, long block, int blocks, boolean hasData) {
        long all = volume.bytes() / volume.logicalBlockBytes();
        if (block < 0 || block > all - blocks) {
            command.fail(Status.LBA_OUT_OF_RANGE);
            return false;
        }
        if (hasData && (long) blocks * volume.logicalBlockBytes() > BYTES_MAX) {
            command.fail(Status.INVALID_FIELD);
            return false;
        }
        return true;
    }

    private static void read(Command command, VolumeInfo volume, long offset, int bytes) {
        if (command.entry().sglLength() < bytes) {
            command.fail(Status.DATA_LENGTH_INVALID);
            return;
        }
        var read = new IoRequest.Read(volume.id(), offset, bytes);
        command.reserve(
                bytes,
                () ->
                        command.submit(
                                read,
                                result ->
                                        whenStable(
                                                command,
                                                volume,
                                                () -> command.succeedWith(dataOf(result)))));
    }

    static Payload dataOf(IoResult result) {
        return result instanceof IoResult.Done(var data) ? data : Payload.EMPTY;
    }

    /** With FUA, the data that was read or zeroed is made durable before the command completes. */
    private static void whenStable(Command command, VolumeInfo volume, Runnable then) {
        if (isForced(command) && volume.hasCache()) {
            command.submit(new IoRequest.Flush(volume.id()), _ -> then.run());
        } else {
            then.run();
        }
    }

    private static void write(Command command, VolumeInfo volume, long offset, int bytes) {
        command.receive(
                bytes,
                () ->
                        command.submit(
                                new IoRequest.Write(
                                        volume.id(), offset, command.received(), isForced(command)),
                                _ -> command.succeed()));
    }

    static boolean isForced(Command command) {
        return (command.entry().dword12() & FORCE_UNIT_ACCESS) != 0;
    }

    private static void compare(Command command, VolumeInfo volume, long offset, int bytes) {
        command.receive(
                bytes,
                () ->
                        command.submit(
                                new IoRequest.Read(volume.id(), offset, bytes),
                                result -> {
                                    if (dataOf(result).equals(command.received())) {
                                        command.succeed();
                                    } else {
                                        command.fail(Status.COMPARE_FAILURE);
                                    }
                                }));
    }

    /** Reads the range, which checks its checksums, and discards the data. */
    private static void verify(Command command, VolumeInfo volume, long offset, int bytes) {
        List<IoRequest> reads = new ArrayList<>();
        for (int at = 0; at < bytes; at += BYTES_MAX) {
            reads.add(
                    new IoRequest.Read(volume.id(), offset + at, Math.min(BYTES_MAX, bytes - at)));
        }
        command.reserve(
                Math.min(BYTES_MAX, bytes),
                () -> whenStable(command, volume, () -> submitAll(command, reads.iterator())));
    }

    private static void writeZeroes(Command command, VolumeInfo volume, long offset, int bytes) {
        boolean deallocates = (command.entry().dword12() & DEALLOCATE) != 0;
        command.submit(
                new IoRequest.Zero(volume.id(), offset, bytes, deallocates),
                _ -> whenStable(command, volume, command::succeed));
    }

    /** Attributes other than "deallocate" are hints and are ignored. */
    private static void manage(Command command, SubmissionEntry entry, VolumeInfo volume) {
        int count = (entry.dword10() & 0xFF) + 1;
        command.receive(
                count * RANGE_BYTES,
                RANGES_MAX * RANGE_BYTES,
                () -> {
                    List<IoRequest> zeros = ranges(command.received(), count, volume);
                    if (zeros == null) {
                        command.fail(Status.LBA_OUT_OF_RANGE);
                    } else if ((entry.dword11() & ATTRIBUTE_DEALLOCATE) == 0) {
                        command.succeed();
                    } else {
                        submitAll(command, zeros.iterator());
                    }
                });
    }

    /** Null if any range is outside the namespace. */
    private static @Nullable List<IoRequest> ranges(Payload data, int count, VolumeInfo volume) {
        VolumeId id = volume.id();
        int blockBytes = volume.logicalBlockBytes();
        long all = volume.bytes() / blockBytes;
        var in = io.netty.buffer.Unpooled.wrappedBuffer(data.array(), data.offset(), data.length());
        List<IoRequest> zeros = new ArrayList<>(count);
        for (int i = 0; i < count; i++) {
            long blocks = in.getUnsignedIntLE(i * RANGE_BYTES + 4);
            long first = in.getLongLE(i * RANGE_BYTES + 8);
            if (first < 0 || first > all - blocks) {
                return null;
            }
            if (blocks > 0) {
                zeros.add(new IoRequest.Zero(id, first * blockBytes, blocks * blockBytes, true));
            }
        }
        return zeros;
    }

    /** Submits the requests sequentially, so that an abort cancels the remaining ones. */
    private static void submitAll(Command command, Iterator<IoRequest> requests) {
        if (requests.hasNext()) {
            command.submit(requests.next(), _ -> submitAll(command, requests));
        } else {
            command.succeed();
        }
    }
}
