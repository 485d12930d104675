package io.ashlar.iscsi.scsi.inquiry;

import io.ashlar.iscsi.scsi.task.Cdb;
import io.ashlar.iscsi.scsi.task.ITNexus;
import io.ashlar.iscsi.scsi.task.LogicalUnit;
import io.ashlar.iscsi.scsi.task.ScsiTask;
import io.ashlar.iscsi.scsi.task.Sense;
import io.ashlar.iscsi.scsi.task.Thresholds;
import io.ashlar.volume.SpaceEstimate;
import io.ashlar.volume.statistics.VolumeTotals;
import java.util.List;

/**
 * LOG SENSE, SPC-4 section 6.8. Only values that are meaningful for a volume served by many nodes
 * are reported. The temperature page has the value for "not available".
 *
 * <pre>
 * 00h      supported pages
 * 00h/FFh  supported pages and subpages
 * 02h, 03h write and read error counters: bytes, and uncorrected errors; errors that another
 *          replica corrected are counted per placement group, not per volume
 * 0Ch      logical block provisioning, SBC-4 section 6.4.5: free space, shared by all volumes
 * 0Dh      temperature: not known
 * 19h      general statistics and performance: host I/O, summed over all nodes
 * 2Fh      informational exceptions: none, and no temperature is known
 * </pre>
 */
public final class LogPages {
    private static final int SUPPORTED = 0x00;
    private static final int WRITE_ERRORS = 0x02;
    private static final int READ_ERRORS = 0x03;
    private static final int PROVISIONING = 0x0C;
    private static final int TEMPERATURE = 0x0D;
    private static final int STATISTICS = 0x19;
    private static final int EXCEPTIONS = 0x2F;
    private static final int ALL_SUBPAGES = 0xFF;

    /** SPF: the page has a subpage code. */
    private static final int SUBPAGE_FORMAT = 0x40;

    /** DS: nothing is saved. */
    private static final int NOT_SAVED = 0x80;

    /** Parameters of a binary format list, which are not counted. */
    private static final int LIST_PARAMETER = 0x03;

    /** An unbounded data counter without a threshold, SPC-4 section 7.3.2.2.2.3. */
    private static final int COUNTER_PARAMETER = 0x02;

    /** Total bytes processed, and total uncorrected errors, of error counter pages. */
    private static final int PROCESSED = 5;

    private static final int UNCORRECTED = 6;

    /** PC: current cumulative values. Defaults and thresholds of counters are zero. */
    private static final int CURRENT_CUMULATIVE = 1;

    private static final int PARAMETER_HEADER_BYTES = 4;
    private static final byte NO_TEMPERATURE = (byte) 0xFF;

    /** Times are reported in units of 10 to the minus this power of seconds. */
    private static final int INTERVAL_EXPONENT = 6;

    private static final long INTERVAL_NANOS = 1_000;

    /** Available and Used LBA Mapping Resource Count, in threshold sets. */
    private static final int AVAILABLE_COUNT = 1;

    private static final int USED_COUNT = 2;

    /** Available Provisioning Resource Percentage. */
    private static final int AVAILABLE_PERCENT = 3;

    /** SCOPE: the resources are shared with other volumes. */
    private static final byte SHARED_BY_UNITS = 2;

    /** Page and subpage codes. */
    private record Page(int code, int subpage) {
        /** Whether the page needs totals from all nodes. */
        boolean isCounted() {
            return code == STATISTICS || code == WRITE_ERRORS || code == READ_ERRORS;
        }
    }

    private record Parameter(int code, int control, byte... value) {
        static Parameter listed(int code, byte... value) {
            return new Parameter(code, LIST_PARAMETER, value);
        }

        static Parameter counted(int code, long... counts) {
            byte[] value = new byte[counts.length * Long.BYTES];
            for (int i = 0; i < counts.length; i++) {
                Cdb.put64(value, i * Long.BYTES, counts[i]);
            }
            return new Parameter(code, COUNTER_PARAMETER, value);
        }
    }

    private static final List<Page> PAGES =
            List.of(
                    new Page(SUPPORTED, 0),
                    new Page(SUPPORTED, ALL_SUBPAGES),
                    new Page(WRITE_ERRORS, 0),
                    new Page(READ_ERRORS, 0),
                    new Page(PROVISIONING, 0),
                    new Page(TEMPERATURE, 0),
                    new Page(STATISTICS, 0),
                    new Page(EXCEPTIONS, 0));

    private LogPages() {}

    public static void sense(ITNexus nexus, LogicalUnit unit, ScsiTask task) {
        byte[] cdb = task.cdb();
        Page page = new Page(cdb[2] & 0x3F, Cdb.u8(cdb, 3));
        if (!PAGES.contains(page)) {
            task.check(Sense.INVALID_FIELD_IN_CDB);
        } else if (page.code == SUPPORTED) {
            if (Cdb.u16(cdb, 5) != 0) {
                task.check(Sense.INVALID_FIELD_IN_CDB);
            } else {
                respond(task, page, supported(page.subpage != 0));
            }
        } else if (!page.isCounted()) {
            respond(task, page, parameters(page, nexus, unit));
        } else if ((cdb[2] >> 6 & 3) == CURRENT_CUMULATIVE) {
            task.totals(
                    unit.volume().id(),
                    totals -> respond(task, page, counts(page, totals, unit.blockBytes())));
        } else {
            respond(task, page, counts(page, VolumeTotals.NONE, unit.blockBytes()));
        }
    }

    private static void respond(ScsiTask task, Page page, List<Parameter> parameters) {
        int first = Cdb.u16(task.cdb(), 5);
        if (first > parameters.getLast().code) {
            task.check(Sense.INVALID_FIELD_IN_CDB);
        } else {
            respond(task, page, encode(parameters, first));
        }
    }

    private static void respond(ScsiTask task, Page page, byte[] body) {
        byte[] data = new byte[4 + body.length];
        data[0] = (byte) (page.code | (page.subpage != 0 ? SUBPAGE_FORMAT : 0));
        if (page.code != SUPPORTED) {
            data[0] |= (byte) NOT_SAVED;
        }
        data[1] = (byte) page.subpage;
        Cdb.put16(data, 2, body.length);
        System.arraycopy(body, 0, data, 4, body.length);
        task.respond(data, Cdb.u16(task.cdb(), 7));
    }

    private static byte[] supported(boolean withSubpages) {
        List<Page> listed =
                PAGES.stream().filter(page -> withSubpages || page.subpage == 0).toList();
        int each = withSubpages ? 2 : 1;
        byte[] body = new byte[listed.size() * each];
        for (int i = 0; i < listed.size(); i++) {
            body[i * each] = (byte) listed.get(i).code;
            if (withSubpages) {
                body[i * each + 1] = (byte) listed.get(i).subpage;
            }
        }
        return body;
    }

    /** Returns a page's parameters in code order; none for the lists of pages. */
    private static List<Parameter> parameters(Page page, ITNexus nexus, LogicalUnit unit) {
        return switch (page.code) {
            case PROVISIONING -> {
                SpaceEstimate space = nexus.volumes().space(unit.volume().id());
                yield List.of(
                        resources(AVAILABLE_COUNT, Thresholds.available(space)),
                        resources(USED_COUNT, Thresholds.used(space)),
                        resources(AVAILABLE_PERCENT, (long) space.freePercent() << Short.SIZE));
            }
            // the current and the reference temperature
            case TEMPERATURE ->
                    List.of(
                            Parameter.listed(0, (byte) 0, NO_TEMPERATURE),
                            Parameter.listed(1, (byte) 0, NO_TEMPERATURE));
            // no additional sense code, no temperature, and no threshold in the vendor-specific
            // byte where tools expect it
            case EXCEPTIONS ->
                    List.of(
                            Parameter.listed(
                                    0, (byte) 0, (byte) 0, NO_TEMPERATURE, NO_TEMPERATURE));
            default -> List.of();
        };
    }

    /** SBC-4 sections 6.4.5.2 to 6.4.5.4: a count, of four bytes or two, and its scope. */
    private static Parameter resources(int code, long count) {
        byte[] value = new byte[8];
        Cdb.put32(value, 0, count);
        value[4] = SHARED_BY_UNITS;
        return Parameter.listed(code, value);
    }

    private static List<Parameter> counts(Page page, VolumeTotals totals, int blockBytes) {
        return switch (page.code) {
            case WRITE_ERRORS -> errors(totals.writes());
            case READ_ERRORS -> errors(totals.reads());
            default -> statistics(totals, blockBytes);
        };
    }

    /** SPC-4 section 7.3.5. */
    private static List<Parameter> errors(VolumeTotals.Work work) {
        return List.of(
                Parameter.counted(PROCESSED, work.bytes()),
                Parameter.counted(UNCORRECTED, work.errors()));
    }

    /**
     * SPC-4 section 7.3.6: general access statistics, idle time, and the time unit, a microsecond.
     * There are no command priorities, so nothing is weighted.
     */
    private static List<Parameter> statistics(VolumeTotals totals, int blockBytes) {
        VolumeTotals.Work reads = totals.reads();
        VolumeTotals.Work writes = totals.writes();
        byte[] interval = new byte[8];
        Cdb.put32(interval, 0, INTERVAL_EXPONENT);
        Cdb.put32(interval, 4, 1);
        return List.of(
                Parameter.counted(
                        1,
                        reads.commands(),
                        writes.commands(),
                        writes.bytes() / blockBytes,
                        reads.bytes() / blockBytes,
                        reads.nanos() / INTERVAL_NANOS,
                        writes.nanos() / INTERVAL_NANOS,
                        0,
                        0),
                Parameter.counted(2, totals.idleNanos() / INTERVAL_NANOS),
                Parameter.listed(3, interval));
    }

    private static byte[] encode(List<Parameter> parameters, int first) {
        List<Parameter> wanted = parameters.stream().filter(p -> p.code >= first).toList();
        int bytes = wanted.stream().mapToInt(p -> PARAMETER_HEADER_BYTES + p.value.length).sum();
        byte[] body = new byte[bytes];
        int at = 0;
        for (Parameter parameter : wanted) {
            Cdb.put16(body, at, parameter.code);
            body[at + 2] = (byte) parameter.control;
            body[at + 3] = (byte) parameter.value.length;
            System.arraycopy(
                    parameter.value, 0, body, at + PARAMETER_HEADER_BYTES, parameter.value.length);
            at += PARAMETER_HEADER_BYTES + parameter.value.length;
        }
        return body;
    }
}
