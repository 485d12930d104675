package io.ashlar.iscsi.scsi.inquiry;

import io.ashlar.common.Naa;
import io.ashlar.common.NodeId;
import io.ashlar.iscsi.scsi.block.CompareAndWrites;
import io.ashlar.iscsi.scsi.block.Transfers;
import io.ashlar.iscsi.scsi.block.Unmaps;
import io.ashlar.iscsi.scsi.block.WriteSames;
import io.ashlar.iscsi.scsi.copy.ThirdPartyCopyPage;
import io.ashlar.iscsi.scsi.task.Cdb;
import io.ashlar.iscsi.scsi.task.Designators;
import io.ashlar.iscsi.scsi.task.ITNexus;
import io.ashlar.iscsi.scsi.task.LogicalUnit;
import io.ashlar.iscsi.scsi.task.Sense;
import io.ashlar.iscsi.scsi.task.Thresholds;
import io.ashlar.volume.IoRequest;
import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Locale;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * Vital product data pages, SPC-4 section 7.8 and SBC-3 section 6.5. A volume's identifiers derive
 * only from its identity, so they are permanent and equal on every node.
 */
final class VitalProductData {
    private static final int SUPPORTED = 0x00;
    private static final int SERIAL_NUMBER = 0x80;
    private static final int IDENTIFICATION = 0x83;
    private static final int EXTENDED_INQUIRY = 0x86;
    private static final int MODE_PAGE_POLICY = 0x87;
    private static final int SCSI_PORTS = 0x88;
    private static final int THIRD_PARTY_COPY = 0x8F;
    private static final int BLOCK_LIMITS = 0xB0;
    private static final int BLOCK_CHARACTERISTICS = 0xB1;
    private static final int PROVISIONING = 0xB2;
    private static final int BLOCK_LIMITS_EXTENSION = 0xB7;
    private static final int[] PAGES = {
        SUPPORTED,
        SERIAL_NUMBER,
        IDENTIFICATION,
        EXTENDED_INQUIRY,
        MODE_PAGE_POLICY,
        SCSI_PORTS,
        THIRD_PARTY_COPY,
        BLOCK_LIMITS,
        BLOCK_CHARACTERISTICS,
        PROVISIONING,
        BLOCK_LIMITS_EXTENSION
    };
    private static final int NO_UNIT = 0x7F;
    private static final int PAGE_HEADER_BYTES = 4;

    /** The maximum of the page length field. */
    private static final int PAGE_BYTES_MAX = 0xFFFF;

    /**
     * The size of a SCSI port descriptor without an initiator port, up to its target port
     * descriptors.
     */
    private static final int PORT_HEADER_BYTES = 12;

    /** Fields of a designation descriptor, SPC-4 section 7.8.6. */
    private static final int ASCII = 2;

    private static final int UTF8 = 3;
    private static final int PORT = 0x10;
    private static final int PROTOCOL_VALID = 0x80;
    private static final int PROTOCOL_ISCSI = 0x50;
    private static final int TYPE_T10_VENDOR = 1;
    private static final int TYPE_RELATIVE_PORT = 4;
    private static final int TYPE_PORT_GROUP = 5;
    private static final int TYPE_NAME_STRING = 8;

    private static final int NON_ROTATING = 1;
    private static final int LBPU_LBPWS_LBPWS10_LBPRZ = 0xE4;
    private static final int PROVISIONED_THIN = 2;
    private static final int WRITE_SAME_NON_ZERO = 1;
    private static final int PHYSICAL_BLOCK_BYTES = 4096;
    private static final int OPTIMAL_TRANSFER_BYTES = 1024 * 1024;

    /** HEADSUP, ORDSUP, SIMPSUP: task attributes. */
    private static final int TASK_ATTRIBUTES = 0x07;

    /** V_SUP. */
    private static final int VOLATILE_CACHE = 0x01;

    /** Mode page policies, SPC-4 section 7.8.9. */
    private static final int POLICY_SHARED = 0;

    private static final int POLICY_PER_NEXUS = 3;

    private VitalProductData() {}

    /** Returns a whole page, or null if it is unsupported. Without a unit, only page 00h exists. */
    static byte @Nullable [] page(ITNexus nexus, @Nullable LogicalUnit unit, int page) {
        if (unit == null) {
            return page == SUPPORTED
                    ? withHeader(NO_UNIT, SUPPORTED, new byte[] {SUPPORTED})
                    : null;
        }
        byte[] body =
                switch (page) {
                    case SUPPORTED -> supported();
                    case SERIAL_NUMBER ->
                            serial(unit.volume().identity()).getBytes(StandardCharsets.US_ASCII);
                    case IDENTIFICATION -> identification(nexus, unit);
                    case EXTENDED_INQUIRY -> extendedInquiry(unit.volume().hasCache());
                    case MODE_PAGE_POLICY -> modePagePolicy();
                    case SCSI_PORTS -> scsiPorts(nexus, unit);
                    case THIRD_PARTY_COPY -> ThirdPartyCopyPage.body(nexus, unit.blockBytes());
                    case BLOCK_LIMITS -> blockLimits(unit.blockBytes());
                    case BLOCK_CHARACTERISTICS -> blockCharacteristics();
                    case PROVISIONING -> provisioning(unit.blockBytes());
                    // no streams, and no writes of scattered blocks
                    case BLOCK_LIMITS_EXTENSION -> new byte[28];
                    default -> null;
                };
        return body == null ? null : withHeader(0, page, body);
    }

    private static byte[] withHeader(int device, int page, byte[] body) {
        byte[] data = new byte[PAGE_HEADER_BYTES + body.length];
        data[0] = (byte) device;
        data[1] = (byte) page;
        Cdb.put16(data, 2, body.length);
        System.arraycopy(body, 0, data, PAGE_HEADER_BYTES, body.length);
        return data;
    }

    private static byte[] supported() {
        byte[] codes = new byte[PAGES.length];
        for (int i = 0; i < codes.length; i++) {
            codes[i] = (byte) PAGES[i];
        }
        return codes;
    }

    /** The unit serial number: all of the identity, in hexadecimal. */
    static String serial(UUID identity) {
        return identity.toString().replace("-", "");
    }

    private static byte[] identification(ITNexus nexus, LogicalUnit unit) {
        UUID identity = unit.volume().identity();
        int node = nexus.volumes().localNode().value();
        byte[] vendor = new byte[8 + 32];
        Inquiries.putText(vendor, 0, 8, Inquiries.VENDOR);
        Inquiries.putText(vendor, 8, 32, serial(identity));
        byte[] number = new byte[4];
        Cdb.put16(number, 2, node);
        ByteArrayOutputStream page = new ByteArrayOutputStream();
        designator(page, Designators.BINARY, Designators.TYPE_NAA, Naa.of(identity));
        designator(page, ASCII, TYPE_T10_VENDOR, vendor);
        designator(page, Designators.BINARY, PORT | TYPE_RELATIVE_PORT, number);
        designator(page, Designators.BINARY, PORT | TYPE_PORT_GROUP, number);
        designator(page, UTF8, PORT | TYPE_NAME_STRING, portName(nexus, node));
        return page.toByteArray();
    }

    /** The target port of a node, RFC 7143 section 4.4.2. */
    private static byte[] portName(ITNexus nexus, int node) {
        return name(nexus.targetName() + String.format(Locale.ROOT, ",t,0x%04x", node));
    }

    /** SPC-4 section 7.8.14: one port for each node, which are those of its port groups. */
    private static byte[] scsiPorts(ITNexus nexus, LogicalUnit unit) {
        ByteArrayOutputStream page = new ByteArrayOutputStream();
        for (NodeId node : nexus.paths(unit.volume().id()).keySet()) {
            ByteArrayOutputStream port = new ByteArrayOutputStream();
            designator(port, UTF8, PORT | TYPE_NAME_STRING, portName(nexus, node.value()));
            byte[] header = new byte[PORT_HEADER_BYTES];
            Cdb.put16(header, 2, node.value());
            Cdb.put16(header, PORT_HEADER_BYTES - 2, port.size());
            if (page.size() + header.length + port.size() > PAGE_BYTES_MAX) {
                break; // at about 700 nodes; the port groups still list the rest
            }
            page.writeBytes(header);
            page.writeBytes(port.toByteArray());
        }
        return page.toByteArray();
    }

    /** Null-terminated UTF-8, padded to a multiple of four, SPC-4 section 7.8.6.11. */
    private static byte[] name(String text) {
        byte[] utf8 = text.getBytes(StandardCharsets.UTF_8);
        return Arrays.copyOf(utf8, (utf8.length + 4) & ~3);
    }

    private static void designator(ByteArrayOutputStream out, int codeSet, int type, byte[] body) {
        boolean port = (type & PORT) != 0;
        out.write(codeSet | (port ? PROTOCOL_ISCSI : 0));
        out.write(type | (port ? PROTOCOL_VALID : 0));
        out.write(0);
        out.write(body.length);
        out.writeBytes(body);
    }

    /** SPC-4 section 7.8.7: no protection information, no priorities. */
    private static byte[] extendedInquiry(boolean hasCache) {
        byte[] body = new byte[60];
        body[1] = TASK_ATTRIBUTES;
        body[2] = (byte) (hasCache ? VOLATILE_CACHE : 0);
        body[9] = Sense.BYTES_MAX;
        return body;
    }

    /** The control page is per nexus. No other page is changeable. */
    private static byte[] modePagePolicy() {
        return new byte[] {
            ModePages.CONTROL,
            0,
            POLICY_PER_NEXUS,
            0,
            ModePages.ALL,
            (byte) ModePages.ALL_SUBPAGES,
            POLICY_SHARED,
            0
        };
    }

    private static byte[] blockLimits(int blockBytes) {
        byte[] body = new byte[60];
        int granularity = PHYSICAL_BLOCK_BYTES / blockBytes;
        body[0] = WRITE_SAME_NON_ZERO;
        body[1] = CompareAndWrites.BLOCKS_MAX;
        Cdb.put16(body, 2, granularity);
        Cdb.put32(body, 4, IoRequest.TRANSFER_BYTES_MAX / blockBytes);
        Cdb.put32(body, 8, OPTIMAL_TRANSFER_BYTES / blockBytes);
        Cdb.put32(body, 16, Unmaps.BLOCKS_MAX);
        Cdb.put32(body, 20, Unmaps.DESCRIPTORS_MAX);
        Cdb.put32(body, 24, granularity);
        Cdb.put32(body, 28, 0x8000_0000L); // UGAVALID, aligned to LBA 0
        Cdb.put64(body, 32, WriteSames.blocksMax(blockBytes));
        int atomic = Transfers.ATOMIC_BYTES / blockBytes;
        Cdb.put32(body, 40, atomic); // MAXIMUM ATOMIC TRANSFER LENGTH
        Cdb.put32(body, 44, atomic); // ATOMIC ALIGNMENT
        Cdb.put32(body, 48, atomic); // ATOMIC TRANSFER LENGTH GRANULARITY; no boundaries
        return body;
    }

    private static byte[] blockCharacteristics() {
        byte[] body = new byte[60];
        Cdb.put16(body, 0, NON_ROTATING);
        return body;
    }

    private static byte[] provisioning(int blockBytes) {
        byte[] body = new byte[4];
        body[0] = (byte) Thresholds.exponent(blockBytes);
        body[1] = (byte) LBPU_LBPWS_LBPWS10_LBPRZ;
        body[2] = PROVISIONED_THIN;
        return body;
    }
}
