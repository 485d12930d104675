package io.ashlar.iscsi.scsi.inquiry;

import io.ashlar.iscsi.scsi.task.Cdb;
import io.ashlar.iscsi.scsi.task.ITNexus;
import io.ashlar.iscsi.scsi.task.LogicalUnit;
import io.ashlar.iscsi.scsi.task.ScsiTask;
import io.ashlar.iscsi.scsi.task.Sense;
import io.ashlar.iscsi.scsi.task.Thresholds;
import io.ashlar.volume.SpaceEstimate;
import java.io.ByteArrayOutputStream;
import java.util.List;

/**
 * The mode pages, SPC-4 section 7.5 and SBC-3 section 6.4, and MODE SENSE (6) and (10), SPC-4
 * sections 6.13 and 6.14. {@link ModeSelects} sets the changeable fields. Nothing is saved.
 *
 * <pre>
 * 01h     read-write error recovery     AWRE, ARRE: corrupt blocks are repaired from a replica;
 *                                       LBPERE: thresholds are reported
 * 02h     disconnect-reconnect          empty: transfer limits are negotiated at login
 * 08h     caching                       WCE=0: acknowledged writes are durable; or
 *                                       WCE=1, depending on the volume's durability (ADR 19)
 * 0Ah     control                       shared task set, unrestricted reordering; D_SENSE and TAS
 *                                       can be changed, per I_T nexus (VPD page 87h),
 *                                       and SWP, for all
 * 0Ah/01h control extension             IALUAE: the target changes access states by itself;
 *                                       TCMOS: its time is not set by hosts
 * 1Ah     power condition               no timers: a volume never sleeps
 * 1Ch     informational exceptions      DEXCPT: none are reported
 * 1Ch/02h logical block provisioning    one threshold, on free space, that warns all nexuses
 * 3Fh     all of them; subpage FFh: with subpages
 * </pre>
 */
public final class ModePages {
    /** Any page, SPC-4 table 453. */
    static final int ALL = 0x3F;

    /** Any subpage. */
    static final int ALL_SUBPAGES = 0xFF;

    static final int CONTROL = 0x0A;

    /** The offset of D_SENSE in the control page. */
    static final int D_SENSE_AT = 2;

    static final int D_SENSE = 0x04;

    /** The offset of SWP, which write-protects the unit for all hosts. */
    static final int SWP_AT = 4;

    static final int SWP = 0x08;

    /** The offset of TAS. */
    static final int TAS_AT = 5;

    static final int TAS = 0x40;

    private static final int ERROR_RECOVERY = 0x01;
    private static final int DISCONNECT = 0x02;
    private static final int CACHING = 0x08;
    private static final int EXTENSION_SUBPAGE = 0x01;
    private static final int POWER_CONDITION = 0x1A;
    private static final int EXCEPTIONS = 0x1C;
    private static final int WCE = 0x04;
    private static final int AWRE_ARRE = 0xC0;
    private static final int REORDER_FREELY = 0x10;
    private static final int TCMOS_IALUAE = 0x04 | 0x01;
    private static final int DEXCPT = 0x08;
    private static final int PROVISIONING_SUBPAGE = 0x02;
    private static final int LBPERE_AT = 7;
    private static final int LBPERE = 0x80;

    /** ENABLED. The zero bits mean a count of threshold sets, armed on a decrease. */
    private static final int THRESHOLD_ENABLED = 0x80;

    /** THRESHOLD RESOURCE: the available space, as in parameter 0001h of log page 0Ch. */
    private static final int AVAILABLE = 1;

    /** SPF: the page has a subpage code and a length of two bytes. */
    static final int SUBPAGE_FORMAT = 0x40;

    private static final int DISABLE_BLOCK_DESCRIPTORS = 0x08;
    private static final int LONG_LBA = 0x10;
    private static final int WRITE_PROTECT = 0x80;
    private static final int DPO_FUA = 0x10;
    public static final Sense SAVING_NOT_SUPPORTED = new Sense(Sense.ILLEGAL_REQUEST_KEY, 0x3900);

    /** The values that MODE SENSE requests. Saved values (3) are not supported. */
    enum Values {
        CURRENT,
        CHANGEABLE,
        DEFAULT
    }

    /**
     * A supported page.
     *
     * @param bytes the size of the whole page
     */
    record Page(int code, int subpage, int bytes) {
        /** Whether a page and subpage code, possibly wildcards, select this page. */
        boolean isMeantBy(int page, int sub) {
            return (page == ALL || page == code) && (sub == ALL_SUBPAGES || sub == subpage);
        }

        /** Encodes the page, including its header. */
        byte[] encode(Values values, ITNexus nexus, LogicalUnit unit) {
            byte[] page = new byte[bytes];
            page[0] = (byte) code;
            if (subpage == 0) {
                page[1] = (byte) (bytes - 2);
            } else {
                page[0] |= SUBPAGE_FORMAT;
                page[1] = (byte) subpage;
                Cdb.put16(page, 2, bytes - 4);
            }
            if (values == Values.CHANGEABLE) {
                if (code == CONTROL && subpage == 0) {
                    page[D_SENSE_AT] = D_SENSE;
                    page[SWP_AT] = SWP;
                    page[TAS_AT] = TAS;
                }
                return page;
            }
            switch (code) {
                case ERROR_RECOVERY -> {
                    page[2] = (byte) AWRE_ARRE;
                    page[LBPERE_AT] = (byte) LBPERE;
                }
                case CACHING -> page[2] = (byte) (unit.volume().hasCache() ? WCE : 0);
                case CONTROL -> {
                    if (subpage == EXTENSION_SUBPAGE) {
                        page[4] = TCMOS_IALUAE;
                        page[6] = Sense.BYTES_MAX;
                    } else {
                        boolean isCurrent = values == Values.CURRENT;
                        boolean hasDescriptors = isCurrent && unit.hasDescriptorSense();
                        page[D_SENSE_AT] = (byte) (hasDescriptors ? D_SENSE : 0);
                        page[3] = REORDER_FREELY;
                        boolean isProtected = isCurrent && unit.volume().isProtected();
                        page[SWP_AT] = (byte) (isProtected ? SWP : 0);
                        boolean isTold =
                                isCurrent ? unit.hasTaskAborted() : LogicalUnit.TAS_BY_DEFAULT;
                        page[TAS_AT] = (byte) (isTold ? TAS : 0);
                    }
                }
                case EXCEPTIONS -> {
                    if (subpage == PROVISIONING_SUBPAGE) {
                        SpaceEstimate space = nexus.volumes().space(unit.volume().id());
                        page[Thresholds.PAGE_AT] = (byte) THRESHOLD_ENABLED;
                        page[Thresholds.PAGE_AT + 1] = AVAILABLE;
                        Cdb.put32(page, Thresholds.PAGE_AT + 4, Thresholds.armed(space));
                    } else {
                        page[2] = DEXCPT;
                    }
                }
                default -> {
                    // disconnect-reconnect, power condition: all zeros
                }
            }
            return page;
        }
    }

    /** In reporting order. */
    static final List<Page> PAGES =
            List.of(
                    new Page(ERROR_RECOVERY, 0, 12),
                    new Page(DISCONNECT, 0, 16),
                    new Page(CACHING, 0, 20),
                    new Page(CONTROL, 0, 12),
                    new Page(CONTROL, EXTENSION_SUBPAGE, 32),
                    new Page(POWER_CONDITION, 0, 40),
                    new Page(EXCEPTIONS, 0, 12),
                    new Page(EXCEPTIONS, PROVISIONING_SUBPAGE, 24));

    private ModePages() {}

    public static void modeSense6(ITNexus nexus, LogicalUnit unit, ScsiTask task) {
        sense(nexus, unit, task, 4, Cdb.u8(task.cdb(), 4));
    }

    public static void modeSense10(ITNexus nexus, LogicalUnit unit, ScsiTask task) {
        sense(nexus, unit, task, 8, Cdb.u16(task.cdb(), 7));
    }

    private static void sense(
            ITNexus nexus, LogicalUnit unit, ScsiTask task, int headerBytes, int allocation) {
        byte[] cdb = task.cdb();
        int control = cdb[2] >> 6 & 3;
        int page = cdb[2] & 0x3F;
        int subpage = Cdb.u8(cdb, 3);
        if (control >= Values.values().length) {
            task.check(SAVING_NOT_SUPPORTED);
            return;
        }
        Values values = Values.values()[control];
        nexus.refresh(); // write protection may have changed
        ByteArrayOutputStream pages = new ByteArrayOutputStream();
        boolean isOneSubpageOfAll = page == ALL && subpage != 0 && subpage != ALL_SUBPAGES;
        for (Page each : PAGES) {
            if (!isOneSubpageOfAll && each.isMeantBy(page, subpage)) {
                pages.writeBytes(each.encode(values, nexus, unit));
            }
        }
        if (pages.size() == 0) {
            task.check(Sense.INVALID_FIELD_IN_CDB);
            return;
        }
        boolean longLba = headerBytes == 8 && (cdb[1] & LONG_LBA) != 0;
        byte[] descriptor =
                (cdb[1] & DISABLE_BLOCK_DESCRIPTORS) != 0
                        ? new byte[0]
                        : blockDescriptor(unit, longLba, values);
        byte[] data = new byte[headerBytes + descriptor.length + pages.size()];
        int device = (unit.volume().isWriteProtected() ? WRITE_PROTECT : 0) | DPO_FUA;
        if (headerBytes == 4) {
            data[0] = (byte) (data.length - 1);
            data[2] = (byte) device;
            data[3] = (byte) descriptor.length;
        } else {
            Cdb.put16(data, 0, data.length - 2);
            data[3] = (byte) device;
            data[4] = (byte) (longLba ? 1 : 0);
            Cdb.put16(data, 6, descriptor.length);
        }
        System.arraycopy(descriptor, 0, data, headerBytes, descriptor.length);
        System.arraycopy(
                pages.toByteArray(), 0, data, headerBytes + descriptor.length, pages.size());
        task.respond(data, allocation);
    }

    private static byte[] blockDescriptor(LogicalUnit unit, boolean longLba, Values values) {
        byte[] descriptor = new byte[longLba ? 16 : 8];
        if (values == Values.CHANGEABLE) {
            return descriptor;
        }
        if (longLba) {
            Cdb.put64(descriptor, 0, unit.blocks());
            Cdb.put32(descriptor, 12, unit.blockBytes());
        } else {
            Cdb.put32(descriptor, 0, Math.min(unit.blocks(), 0xFFFF_FFFFL));
            Cdb.put32(descriptor, 4, unit.blockBytes());
        }
        return descriptor;
    }
}
