package io.ashlar.iscsi.scsi;

import io.ashlar.iscsi.scsi.block.Capacity;
import io.ashlar.iscsi.scsi.block.CompareAndWrites;
import io.ashlar.iscsi.scsi.block.Defects;
import io.ashlar.iscsi.scsi.block.Flushes;
import io.ashlar.iscsi.scsi.block.Formats;
import io.ashlar.iscsi.scsi.block.LbaStatus;
import io.ashlar.iscsi.scsi.block.OrWrites;
import io.ashlar.iscsi.scsi.block.Transfers;
import io.ashlar.iscsi.scsi.block.Unmaps;
import io.ashlar.iscsi.scsi.block.Verifies;
import io.ashlar.iscsi.scsi.block.WriteSames;
import io.ashlar.iscsi.scsi.copy.CopyResults;
import io.ashlar.iscsi.scsi.copy.ExtendedCopies;
import io.ashlar.iscsi.scsi.copy.PopulateTokens;
import io.ashlar.iscsi.scsi.copy.TokenWrites;
import io.ashlar.iscsi.scsi.inquiry.Diagnostics;
import io.ashlar.iscsi.scsi.inquiry.IdentifyingInformation;
import io.ashlar.iscsi.scsi.inquiry.Inquiries;
import io.ashlar.iscsi.scsi.inquiry.LogPages;
import io.ashlar.iscsi.scsi.inquiry.ModePages;
import io.ashlar.iscsi.scsi.inquiry.ModeSelects;
import io.ashlar.iscsi.scsi.inquiry.PortGroupChanges;
import io.ashlar.iscsi.scsi.inquiry.PortGroups;
import io.ashlar.iscsi.scsi.reservation.LegacyReserves;
import io.ashlar.iscsi.scsi.reservation.ReserveIn;
import io.ashlar.iscsi.scsi.reservation.ReserveOut;
import io.ashlar.iscsi.scsi.task.Cdb;
import io.ashlar.iscsi.scsi.task.LogicalUnit;
import io.ashlar.iscsi.scsi.task.Refusal;
import io.ashlar.iscsi.scsi.task.ScsiTask;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * All supported commands: name, operation code, service action, CDB length and usage bits (for
 * REPORT SUPPORTED OPERATION CODES), and handler. Any other command gets INVALID COMMAND OPERATION
 * CODE.
 */
final class CommandTable {
    /** Service action of a command that has none. */
    static final int NO_ACTION = -1;

    private static final int ACTION_MASK = 0x1F;
    private static final int INQUIRY = 0x12;
    private static final int MAINTENANCE_OUT = 0xA4;

    /** The LUN field of SCSI-2, in byte 1 of a CDB. */
    private static final int SCSI_2_LUN = 0xE0;

    /** Executes a command whose reserved and unsupported CDB bits have been checked. */
    @FunctionalInterface
    interface Handler {
        void run(ScsiNexus nexus, LogicalUnit unit, ScsiTask task) throws Refusal;
    }

    /** Whether a pending unit attention stops a command, SAM-5 5.14. */
    enum Access {
        /** Needs a logical unit without a pending unit attention. */
        NORMAL,
        /** Needs a logical unit, leaves unit attentions pending. */
        PAST_ATTENTION
    }

    /**
     * @param usage the CDB usage data: a bit is 1 where the command evaluates it
     */
    record Command(
            String name, int opcode, int action, Access access, byte[] usage, Handler handler) {
        Command pastAttention() {
            return new Command(name, opcode, action, Access.PAST_ATTENTION, usage, handler);
        }

        /** Bytes of the CDB. */
        int cdbBytes() {
            return usage.length;
        }

        /** Whether the unit supports the command. SET TARGET PORT GROUPS needs explicit ALUA. */
        boolean isOffered(LogicalUnit unit) {
            return opcode != MAINTENANCE_OUT || unit.volume().explicitAlua();
        }

        /**
         * Whether only bits are set that the command evaluates. INQUIRY may have the LUN field of
         * SCSI-2, which Linux fills in until it has learned the target's version from a response.
         */
        boolean accepts(byte[] cdb) {
            for (int i = 1; i < usage.length; i++) {
                int ignored = opcode == INQUIRY && i == 1 ? SCSI_2_LUN : 0;
                if ((Cdb.u8(cdb, i) & ~(usage[i] | ignored)) != 0) {
                    return false;
                }
            }
            return true;
        }
    }

    private static final HexFormat HEX = HexFormat.ofDelimiter(" ");

    /** In the order of operation codes; usage data as SPC-4 and SBC-3 lay out the CDBs. */
    static final List<Command> ALL =
            List.of(
                    of("TEST UNIT READY", "00 00 00 00 00 00", Inquiries::testUnitReady),
                    of("REQUEST SENSE", "03 01 00 00 ff 00", Inquiries::requestSense)
                            .pastAttention(),
                    of("FORMAT UNIT", "04 3f 00 00 01 00", Formats::format),
                    of("READ (6)", "08 1f ff ff ff 00", Transfers::read),
                    of("WRITE (6)", "0a 1f ff ff ff 00", Transfers::write),
                    of("INQUIRY", "12 01 ff ff ff 00", Inquiries::inquiry).pastAttention(),
                    of("MODE SELECT (6)", "15 10 00 00 ff 00", ModeSelects::select6),
                    of("MODE SENSE (6)", "1a 08 ff ff ff 00", ModePages::modeSense6),
                    of("START STOP UNIT", "1b 01 00 0f f7 00", Inquiries::startStopUnit),
                    of("RECEIVE DIAGNOSTIC RESULTS", "1c 01 ff ff ff 00", Diagnostics::receive),
                    of("SEND DIAGNOSTIC", "1d f7 00 ff ff 00", Diagnostics::send),
                    of("PREVENT ALLOW MEDIUM REMOVAL", "1e 00 00 00 03 00", Inquiries::prevent),
                    of("RESERVE (6)", "16 00 00 00 00 00", LegacyReserves::reserve),
                    of("RELEASE (6)", "17 00 00 00 00 00", LegacyReserves::release),
                    of("READ CAPACITY (10)", "25 00 00 00 00 00 00 00 00 00", Capacity::read10),
                    of("READ (10)", "28 f8 ff ff ff ff 3f ff ff 00", Transfers::read),
                    of("WRITE (10)", "2a f8 ff ff ff ff 3f ff ff 00", Transfers::write),
                    of("WRITE AND VERIFY (10)", "2e f6 ff ff ff ff 3f ff ff 00", Verifies::write),
                    of("VERIFY (10)", "2f f6 ff ff ff ff 3f ff ff 00", Verifies::verify),
                    of("PRE-FETCH (10)", "34 02 ff ff ff ff 3f ff ff 00", Inquiries::prefetch),
                    of("SYNCHRONIZE CACHE (10)", "35 06 ff ff ff ff 3f ff ff 00", Flushes::sync),
                    of("READ DEFECT DATA (10)", "37 00 1f 00 00 00 00 ff ff 00", Defects::read10),
                    of("WRITE SAME (10)", "41 f8 ff ff ff ff 3f ff ff 00", WriteSames::same),
                    of("UNMAP", "42 01 00 00 00 00 3f ff ff 00", Unmaps::unmap),
                    of("LOG SENSE", "4d 00 ff ff 00 ff ff ff ff 00", LogPages::sense),
                    of("MODE SELECT (10)", "55 10 00 00 00 00 00 ff ff 00", ModeSelects::select10),
                    of("RESERVE (10)", "56 00 00 00 00 00 00 00 00 00", LegacyReserves::reserve),
                    of("RELEASE (10)", "57 00 00 00 00 00 00 00 00 00", LegacyReserves::release),
                    of("MODE SENSE (10)", "5a 18 ff ff 00 00 00 ff ff 00", ModePages::modeSense10),
                    reserveIn("READ KEYS", 0x00, ReserveIn::readKeys),
                    reserveIn("READ RESERVATION", 0x01, ReserveIn::readReservation),
                    reserveIn("REPORT CAPABILITIES", 0x02, ReserveIn::reportCapabilities),
                    reserveIn("READ FULL STATUS", 0x03, ReserveIn::readFullStatus),
                    reserveOut("REGISTER", 0x00, ReserveOut::register),
                    reserveOut("RESERVE", 0x01, ReserveOut::reserve),
                    reserveOut("RELEASE", 0x02, ReserveOut::release),
                    reserveOut("CLEAR", 0x03, ReserveOut::clear),
                    reserveOut("PREEMPT", 0x04, ReserveOut::preempt),
                    reserveOut("PREEMPT AND ABORT", 0x05, ReserveOut::preemptAndAbort),
                    reserveOut(
                            "REGISTER AND IGNORE EXISTING KEY",
                            0x06,
                            ReserveOut::registerAndIgnore),
                    reserveOut("REGISTER AND MOVE", 0x07, ReserveOut::registerAndMove),
                    action(
                            "EXTENDED COPY (LID1)",
                            "83 00 00 00 00 00 00 00 00 00 ff ff ff ff 00 00",
                            ExtendedCopies::copy),
                    action(
                            "POPULATE TOKEN",
                            "83 10 00 00 00 00 ff ff ff ff ff ff ff ff 3f 00",
                            PopulateTokens::populate),
                    action(
                            "WRITE USING TOKEN",
                            "83 11 00 00 00 00 ff ff ff ff ff ff ff ff 3f 00",
                            TokenWrites::write),
                    action(
                            "COPY OPERATION ABORT",
                            "83 1c ff ff ff ff 00 00 00 00 00 00 00 00 00 00",
                            CopyResults::abort),
                    action(
                            "RECEIVE COPY STATUS (LID1)",
                            "84 00 ff 00 00 00 00 00 00 00 ff ff ff ff 00 00",
                            ExtendedCopies::status),
                    action(
                            "RECEIVE COPY OPERATING PARAMETERS",
                            "84 03 00 00 00 00 00 00 00 00 ff ff ff ff 00 00",
                            ExtendedCopies::parameters),
                    action(
                            "RECEIVE COPY STATUS (LID4)",
                            "84 05 ff ff ff ff 00 00 00 00 ff ff ff ff 00 00",
                            CopyResults::status),
                    action(
                            "RECEIVE ROD TOKEN INFORMATION",
                            "84 07 ff ff ff ff 00 00 00 00 ff ff ff ff 00 00",
                            CopyResults::tokenInformation),
                    of(
                            "READ (16)",
                            "88 f8 ff ff ff ff ff ff ff ff ff ff ff ff 3f 00",
                            Transfers::read),
                    of(
                            "COMPARE AND WRITE",
                            "89 f8 ff ff ff ff ff ff ff ff 00 00 00 ff 3f 00",
                            CompareAndWrites::run),
                    of(
                            "WRITE (16)",
                            "8a f8 ff ff ff ff ff ff ff ff ff ff ff ff 3f 00",
                            Transfers::write),
                    of(
                            "ORWRITE (16)",
                            "8b f8 ff ff ff ff ff ff ff ff ff ff ff ff 3f 00",
                            OrWrites::orWrite16),
                    of(
                            "WRITE AND VERIFY (16)",
                            "8e f6 ff ff ff ff ff ff ff ff ff ff ff ff 3f 00",
                            Verifies::write),
                    of(
                            "VERIFY (16)",
                            "8f f6 ff ff ff ff ff ff ff ff ff ff ff ff 3f 00",
                            Verifies::verify),
                    of(
                            "PRE-FETCH (16)",
                            "90 02 ff ff ff ff ff ff ff ff ff ff ff ff 3f 00",
                            Inquiries::prefetch),
                    of(
                            "SYNCHRONIZE CACHE (16)",
                            "91 06 ff ff ff ff ff ff ff ff ff ff ff ff 3f 00",
                            Flushes::sync),
                    of(
                            "WRITE SAME (16)",
                            "93 f9 ff ff ff ff ff ff ff ff ff ff ff ff 3f 00",
                            WriteSames::same),
                    of(
                            "WRITE ATOMIC (16)",
                            "9c f8 ff ff ff ff ff ff ff ff 00 00 ff ff 3f 00",
                            Transfers::writeAtomic16),
                    action(
                            "READ CAPACITY (16)",
                            "9e 10 00 00 00 00 00 00 00 00 ff ff ff ff 00 00",
                            Capacity::read16),
                    action(
                            "GET LBA STATUS",
                            "9e 12 ff ff ff ff ff ff ff ff ff ff ff ff 00 00",
                            LbaStatus::report),
                    of("REPORT LUNS", "a0 00 ff 00 00 00 ff ff ff ff 00 00", Inquiries::reportLuns)
                            .pastAttention(),
                    action(
                            "REPORT IDENTIFYING INFORMATION",
                            "a3 05 00 00 00 00 ff ff ff ff fe 00",
                            IdentifyingInformation::identify),
                    action(
                                    "REPORT TARGET PORT GROUPS",
                                    "a3 ea 00 00 00 00 ff ff ff ff 00 00",
                                    PortGroups::report)
                            .pastAttention(),
                    action(
                            "REPORT SUPPORTED OPERATION CODES",
                            "a3 0c 87 ff ff ff ff ff ff ff 00 00",
                            Opcodes::report),
                    action(
                            "REPORT SUPPORTED TASK MANAGEMENT FUNCTIONS",
                            "a3 0d 80 00 00 00 ff ff ff ff 00 00",
                            Opcodes::reportFunctions),
                    action(
                            "REPORT TIMESTAMP",
                            "a3 0f 00 00 00 00 ff ff ff ff 00 00",
                            IdentifyingInformation::timestamp),
                    action(
                            "SET TARGET PORT GROUPS",
                            "a4 0a 00 00 00 00 ff ff ff ff 00 00",
                            PortGroupChanges::set),
                    of("READ (12)", "a8 f8 ff ff ff ff ff ff ff ff 3f 00", Transfers::read),
                    of("WRITE (12)", "aa f8 ff ff ff ff ff ff ff ff 3f 00", Transfers::write),
                    of(
                            "WRITE AND VERIFY (12)",
                            "ae f6 ff ff ff ff ff ff ff ff 3f 00",
                            Verifies::write),
                    of("VERIFY (12)", "af f6 ff ff ff ff ff ff ff ff 3f 00", Verifies::verify),
                    of(
                            "READ DEFECT DATA (12)",
                            "b7 1f ff ff ff ff ff ff ff ff 00 00",
                            Defects::read12));

    /** Indexed by operation code. Commands that share one differ in service action. */
    private static final Command[][] BY_OPCODE = new Command[256][];

    static {
        for (int opcode = 0; opcode < BY_OPCODE.length; opcode++) {
            int wanted = opcode;
            BY_OPCODE[opcode] =
                    ALL.stream()
                            .filter(command -> command.opcode() == wanted)
                            .toArray(Command[]::new);
        }
    }

    private CommandTable() {}

    /** All commands of one operation code. */
    static Command[] withOpcode(int opcode) {
        return BY_OPCODE[opcode];
    }

    /** Returns a CDB's command, or null if it is unsupported. */
    static @Nullable Command find(byte[] cdb) {
        int action = cdb[1] & ACTION_MASK;
        for (Command command : BY_OPCODE[cdb[0] & 0xFF]) {
            if (command.action() == NO_ACTION || command.action() == action) {
                return command;
            }
        }
        return null;
    }

    private static Command of(String name, String usage, Handler handler) {
        byte[] bytes = HEX.parseHex(usage);
        return new Command(name, Cdb.u8(bytes, 0), NO_ACTION, Access.NORMAL, bytes, handler);
    }

    private static Command reserveIn(String name, int action, Handler handler) {
        return action(
                "PERSISTENT RESERVE IN, " + name,
                String.format(Locale.ROOT, "5e %02x 00 00 00 00 00 ff ff 00", action),
                handler);
    }

    private static Command reserveOut(String name, int action, Handler handler) {
        return action(
                "PERSISTENT RESERVE OUT, " + name,
                String.format(Locale.ROOT, "5f %02x ff 00 00 ff ff ff ff 00", action),
                handler);
    }

    /** A command with a service action, which its usage data has in byte 1. */
    private static Command action(String name, String usage, Handler handler) {
        byte[] bytes = HEX.parseHex(usage);
        return new Command(
                name, Cdb.u8(bytes, 0), bytes[1] & ACTION_MASK, Access.NORMAL, bytes, handler);
    }
}
