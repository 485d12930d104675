package io.ashlar.iscsi.scsi.copy;

import io.ashlar.iscsi.scsi.task.Cdb;
import io.ashlar.iscsi.scsi.task.ITNexus;
import io.ashlar.volume.CopyPoint;
import java.io.ByteArrayOutputStream;

/** VPD page 8Fh, SPC-4 section 7.8.17: the supported copy offloads and their limits. */
public final class ThirdPartyCopyPage {
    private static final int BLOCK_ROD_LIMITS = 0x0000;
    private static final int SUPPORTED_COMMANDS = 0x0001;
    private static final int PARAMETER_DATA = 0x0004;
    private static final int SUPPORTED_DESCRIPTORS = 0x0008;
    private static final int SUPPORTED_DEVICE_IDS = 0x000C;
    private static final int ROD_TOKEN_FEATURES = 0x0106;
    private static final int ROD_TYPES = 0x0108;
    private static final int GENERAL_OPERATIONS = 0x8001;

    /** A copy source or destination that is data of a ROD token. */
    private static final int IN_ROD_TOKEN = 0xF800;

    /** The amount that a token copy moves in a few hundred milliseconds. */
    private static final int OPTIMAL_BYTES = 64 * 1024 * 1024;

    private static final int TOKEN_IN = 0x02;
    private static final int TOKEN_OUT = 0x01;
    private static final int TYPE_BYTES = 64;
    private static final int EXTENDED_COPY = 0x83;
    private static final int RECEIVE_COPY = 0x84;

    private ThirdPartyCopyPage() {}

    /** The page without its header. */
    public static byte[] body(ITNexus nexus, int blockBytes) {
        ByteArrayOutputStream body = new ByteArrayOutputStream();
        describe(body, BLOCK_ROD_LIMITS, blockLimits(blockBytes));
        describe(body, SUPPORTED_COMMANDS, supportedCommands(nexus));
        describe(body, PARAMETER_DATA, parameterData());
        describe(
                body,
                SUPPORTED_DESCRIPTORS,
                new byte[] {2, CopyList.BLOCKS_TO_BLOCKS, (byte) CopyList.BY_DESIGNATOR});
        describe(body, SUPPORTED_DEVICE_IDS, deviceIds());
        describe(body, ROD_TOKEN_FEATURES, tokenFeatures());
        describe(body, ROD_TYPES, types());
        describe(body, GENERAL_OPERATIONS, generalOperations());
        return body.toByteArray();
    }

    /** Padded to a multiple of four. */
    private static void describe(ByteArrayOutputStream out, int type, byte[] data) {
        byte[] descriptor = new byte[4 + ((data.length + 3) & ~3)];
        Cdb.put16(descriptor, 0, type);
        Cdb.put16(descriptor, 2, descriptor.length - 4);
        System.arraycopy(data, 0, descriptor, 4, data.length);
        out.writeBytes(descriptor);
    }

    /** Operation codes, each with its service actions. */
    private static byte[] supportedCommands(ITNexus nexus) {
        ByteArrayOutputStream list = new ByteArrayOutputStream();
        for (int opcode : new int[] {EXTENDED_COPY, RECEIVE_COPY}) {
            int[] actions = nexus.actions(opcode);
            list.write(opcode);
            list.write(actions.length);
            for (int action : actions) {
                list.write(action);
            }
        }
        byte[] data = new byte[1 + list.size()];
        data[0] = (byte) list.size();
        System.arraycopy(list.toByteArray(), 0, data, 1, list.size());
        return data;
    }

    private static byte[] parameterData() {
        byte[] data = new byte[28];
        Cdb.put16(data, 4, CopyList.DEVICES_MAX);
        Cdb.put16(data, 6, CopyList.SEGMENTS_MAX);
        Cdb.put32(data, 8, CopyList.DESCRIPTOR_BYTES_MAX);
        return data;
    }

    /** SBC-4 section 6.6.9.3: the limits that hosts check before using tokens. */
    private static byte[] blockLimits(int blockBytes) {
        byte[] data = new byte[32];
        Cdb.put16(data, 6, TokenRanges.RANGES_MAX);
        Cdb.put32(data, 8, CopyPoint.LIFETIME_SECONDS);
        Cdb.put32(data, 12, CopyPoint.LIFETIME_SECONDS);
        Cdb.put64(data, 16, TokenRanges.BYTES_MAX / blockBytes);
        Cdb.put64(data, 24, OPTIMAL_BYTES / blockBytes);
        return data;
    }

    /** The standard requires this ID if tokens are accepted (section 7.8.17.7). */
    private static byte[] deviceIds() {
        byte[] data = new byte[4];
        Cdb.put16(data, 0, 2);
        Cdb.put16(data, 2, IN_ROD_TOKEN);
        return data;
    }

    /** Tokens of this array only; with the features of block devices (section 7.8.17.8). */
    private static byte[] tokenFeatures() {
        byte[] data = new byte[44 + 48];
        Cdb.put32(data, 12, CopyPoint.LIFETIME_SECONDS);
        Cdb.put32(data, 16, CopyPoint.LIFETIME_SECONDS);
        Cdb.put32(data, 20, CopyPoint.LIFETIME_SECONDS);
        Cdb.put16(data, 42, 48);
        Cdb.put16(data, 44 + 2, 44);
        Cdb.put64(data, 44 + 8, TokenRanges.BYTES_MAX);
        Cdb.put64(data, 44 + 16, OPTIMAL_BYTES);
        return data;
    }

    private static byte[] types() {
        byte[] data = new byte[4 + 4 * TYPE_BYTES];
        Cdb.put16(data, 2, data.length - 4);
        putType(data, 0, RodToken.POINT_IN_TIME, TOKEN_IN | TOKEN_OUT);
        putType(data, 1, RodToken.PERSISTENT, TOKEN_IN | TOKEN_OUT);
        putType(data, 2, RodToken.ANY, TOKEN_OUT);
        putType(data, 3, RodToken.ZEROS, TOKEN_IN);
        return data;
    }

    private static void putType(byte[] data, int index, long type, int use) {
        int at = 4 + index * TYPE_BYTES;
        Cdb.put32(data, at, type);
        data[at + 4] = (byte) use;
    }

    private static byte[] generalOperations() {
        byte[] data = new byte[32];
        Cdb.put32(data, 0, CopyLog.KEPT_MAX);
        Cdb.put32(data, 4, CopyLog.KEPT_MAX);
        Cdb.put32(data, 8, CopyList.BYTES_MAX);
        data[12] = ExtendedCopies.GRANULARITY;
        return data;
    }
}
