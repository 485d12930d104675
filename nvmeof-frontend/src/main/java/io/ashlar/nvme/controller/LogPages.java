package io.ashlar.nvme.controller;

import io.ashlar.common.data.Payload;
import io.ashlar.nvme.command.AnaLog;
import io.ashlar.nvme.command.EffectsLog;
import io.ashlar.nvme.command.FirmwareLog;
import io.ashlar.nvme.command.NamespaceList;
import io.ashlar.nvme.command.Status;
import io.ashlar.nvme.command.SubmissionEntry;
import io.ashlar.nvme.command.SupportedLogPages;
import java.util.List;

/** Get Log Page, base specification section 5.16. */
final class LogPages {
    static final int SUPPORTED = 0x00;
    static final int ERRORS = 0x01;
    static final int HEALTH = 0x02;
    static final int FIRMWARE = 0x03;
    static final int CHANGED_NAMESPACES = 0x04;
    static final int EFFECTS = 0x05;
    static final int ANA = 0x0C;
    static final int FEATURE_EFFECTS = 0x12;
    static final int MANAGEMENT_EFFECTS = 0x13;
    static final int DISCOVERY = 0x70;
    static final int RESERVATION = 0x80;

    private static final int ERROR_BYTES = 64;
    private static final int MANAGEMENT_EFFECTS_BYTES = 4096;
    private static final int RETAIN_EVENT = 1 << 15;
    private static final int INDEX_OFFSET = 1 << 23;

    /** ANA log: groups without their namespaces. */
    private static final int GROUPS_ONLY = 1 << 8;

    private static final List<Integer> OF_DISCOVERY =
            List.of(SUPPORTED, ERRORS, FEATURE_EFFECTS, MANAGEMENT_EFFECTS, DISCOVERY);
    private static final List<Integer> OF_IO =
            List.of(
                    SUPPORTED,
                    ERRORS,
                    HEALTH,
                    FIRMWARE,
                    CHANGED_NAMESPACES,
                    EFFECTS,
                    ANA,
                    FEATURE_EFFECTS,
                    MANAGEMENT_EFFECTS,
                    RESERVATION);

    private LogPages() {}

    /** Reading some pages consumes them, so the command is checked first. */
    static void start(Command command) {
        SubmissionEntry entry = command.entry();
        long bytes = 4 * (wantedWords(entry) + 1);
        long offset = Integer.toUnsignedLong(entry.dword12()) | (long) entry.dword13() << 32;
        if (offset < 0 || offset % 4 != 0 || (entry.dword14() & INDEX_OFFSET) != 0) {
            command.fail(Status.INVALID_FIELD);
        } else if (bytes > entry.sglLength() || bytes > IoCommands.BYTES_MAX) {
            command.fail(Status.DATA_LENGTH_INVALID);
        } else {
            // Waits only until the socket takes data: hosts need the ANA log also when I/O has
            // all of the node's memory.
            command.reserve(0, () -> read(command, offset, (int) bytes));
        }
    }

    private static void read(Command command, long offset, int bytes) {
        SubmissionEntry entry = command.entry();
        int page = entry.dword10() & 0xFF;
        Payload log = log(command.controller(), page, entry);
        if (log == null) {
            command.fail(Status.INVALID_LOG_PAGE);
        } else if (offset > (page == ANA ? AnaLog.BYTES_MAX : log.length())) {
            command.fail(Status.INVALID_FIELD);
        } else {
            if ((entry.dword10() & RETAIN_EVENT) == 0) {
                command.controller().onLogRead(page);
            }
            // zero-filled beyond the end of the log
            byte[] data = new byte[bytes];
            if (offset < log.length()) {
                log.copyTo((int) offset, data, 0, (int) Math.min(bytes, log.length() - offset));
            }
            command.succeedWith(Payload.of(data));
        }
    }

    private static long wantedWords(SubmissionEntry entry) {
        return entry.dword10() >>> 16 | (entry.dword11() & 0xFFFFL) << 16;
    }

    private static @org.jspecify.annotations.Nullable Payload log(
            Controller controller, int page, SubmissionEntry entry) {
        List<Integer> pages = controller.isDiscovery() ? OF_DISCOVERY : OF_IO;
        if (!pages.contains(page)) {
            return null;
        }
        return switch (page) {
            case SUPPORTED -> SupportedLogPages.encode(pages);
            case DISCOVERY -> controller.discoveryLog().encode();
            // always empty: no status sets the More bit
            case ERRORS -> Payload.zeros(ERROR_BYTES);
            case HEALTH ->
                    controller
                            .counters()
                            .log(controller.features().hasTemperatureWarning())
                            .encode();
            case FIRMWARE -> FirmwareLog.encode(controller.target().revision());
            case CHANGED_NAMESPACES ->
                    NamespaceList.encodeChanged(
                            controller.namespaces().changed((entry.dword10() & RETAIN_EVENT) == 0));
            case RESERVATION -> controller.reservationNotices().takeLogPage();
            case EFFECTS -> EffectsLog.encode();
            case FEATURE_EFFECTS -> controller.features().effectsLog();
            // no NVMe-MI command is supported
            case MANAGEMENT_EFFECTS -> Payload.zeros(MANAGEMENT_EFFECTS_BYTES);
            case ANA ->
                    controller.namespaces().anaLog().encode((entry.dword10() & GROUPS_ONLY) != 0);
            default -> null;
        };
    }
}
