package io.ashlar.iscsi.session;

import io.ashlar.common.NodeId;
import io.ashlar.common.VolumeId;
import io.ashlar.common.data.ArrivalSums;
import io.ashlar.common.data.DataArea;
import io.ashlar.common.data.Payload;
import io.ashlar.common.reservation.AccessKind;
import io.ashlar.common.reservation.ReservationTable;
import io.ashlar.iscsi.pdu.Bhs;
import io.ashlar.iscsi.pdu.DataOutPdu;
import io.ashlar.iscsi.pdu.R2tPdu;
import io.ashlar.iscsi.pdu.ScsiCommandPdu;
import io.ashlar.iscsi.rules.SessionRules.Rule;
import io.ashlar.iscsi.scsi.task.ErrorMapping;
import io.ashlar.iscsi.scsi.task.Lun;
import io.ashlar.iscsi.scsi.task.ScsiStatus;
import io.ashlar.iscsi.scsi.task.ScsiTask;
import io.ashlar.iscsi.scsi.task.Sense;
import io.ashlar.volume.CopyPoint;
import io.ashlar.volume.IoRequest;
import io.ashlar.volume.IoResult;
import io.ashlar.volume.MoveResult;
import io.ashlar.volume.memory.ConnectionCredit;
import io.ashlar.volume.statistics.VolumeTotals;
import java.util.ArrayDeque;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * One SCSI command in progress: receives its data from the initiator (immediate, unsolicited, by
 * R2T; RFC 7143 section 4.2.5), runs its I/O, and ends with data and status. Data comes in order,
 * as DataPDUInOrder and DataSequenceInOrder are always Yes. Owned by the session's shard.
 *
 * <pre>
 *   arrived ─► (unsolicited data) ─► (R2T, data)* ─► (I/O)* ─► over
 *      └──────────────┴─ aborted ────────┴──────────────┴───────▲
 * </pre>
 */
final class Task implements ScsiTask, ConnectionCredit.Holder {
    private static final long NOT_SUBMITTED = -1;
    private static final byte[] NONE = new byte[0];

    /** An R2T whose data has not fully arrived. */
    private record Transfer(int tag, int end) {}

    private final Session session;
    private final Connection connection;
    private final ScsiCommandPdu command;
    private final long stamp;
    private final long arrivalNanos;

    /** Expected Data Transfer Length, in either direction. */
    private final long expected;

    /** Data from the initiator, from offset 0. */
    private byte[] buffer = NONE;

    /** Checksums of {@link #buffer}, if data digests are enabled. */
    private @Nullable ArrivalSums sums;

    private int arrived;

    /** Bytes that the command needs from the initiator; -1 until known. */
    private int wanted = -1;

    /** The transfer length in the CDB, which may exceed what the initiator offers. */
    private int transferBytes;

    private @Nullable Runnable afterData;

    /** Whether unsolicited data is still expected, and its limit. */
    private boolean unsolicited;

    private final int unsolicitedMax;
    private final ArrayDeque<Transfer> transfers = new ArrayDeque<>(1);
    private boolean begun;

    /** End of the range requested by R2Ts. */
    private int requested;

    private int dataSn;
    private int r2tSn;

    /** An error in the data; reported after all outstanding data has arrived. */
    private @Nullable Sense dataError;

    /** The completion, deferred until the unsolicited data has arrived. */
    private @Nullable Runnable ending;

    /** Memory charged to both the connection's and the node's budget. */
    private int credit;

    /**
     * Memory for unsolicited data, charged to the node's budget only: such data cannot wait, and
     * the command window bounds it.
     */
    private long unsolicitedBytes;

    /** The initiator's data is discarded, because there is no buffer or it is no longer needed. */
    private boolean isDiscarding;

    private long submitted = NOT_SUBMITTED;

    /** The volume's number for its COMPARE AND WRITE, if it is one. */
    private long comparison = NOT_SUBMITTED;

    private boolean delivered;
    private boolean inOrder;
    private boolean over;

    /** The status was sent, and the operation continues in the background. */
    private boolean isBackground;

    Task(Connection connection, ScsiCommandPdu command, long stamp) {
        this.session = connection.session();
        this.connection = connection;
        this.command = command;
        this.stamp = stamp;
        this.arrivalNanos = connection.host().nanos();
        this.expected =
                command.read() || command.write()
                        ? Integer.toUnsignedLong(command.expectedDataTransferLength())
                        : 0;
        this.unsolicited = command.write() && !command.last();
        this.unsolicitedMax =
                (int) Math.min(offeredBytes(), connection.parameters().firstBurstLength());
    }

    ScsiCommandPdu command() {
        return command;
    }

    /** The connection on which it arrived, which also carries its data and status. */
    Connection connection() {
        return connection;
    }

    @Override
    public boolean isOver() {
        return over;
    }

    /** Marks it as delivered in CmdSN order. */
    void delivered() {
        delivered = true;
    }

    boolean isDelivered() {
        return delivered;
    }

    /** Marks it as started in task attribute order. */
    void inOrder() {
        inOrder = true;
    }

    boolean isInOrder() {
        return inOrder;
    }

    /** Whether it has I/O in flight at the volume. */
    boolean isSubmitted() {
        return submitted != NOT_SUBMITTED;
    }

    long submittedNumber() {
        return submitted;
    }

    // ---- data from the initiator

    /** Handles the command's header; {@code area} is its immediate data. */
    void onHeader(DataArea area) {
        int immediate = area.length();
        boolean allowed = command.write() && connection.parameters().immediateData();
        if (immediate > 0 && (!allowed || immediate > unsolicitedMax)) {
            dataError =
                    allowed ? Sense.INCORRECT_AMOUNT_OF_DATA : Sense.UNEXPECTED_UNSOLICITED_DATA;
        } else if (unsolicited && connection.parameters().initialR2t()) {
            dataError = Sense.UNEXPECTED_UNSOLICITED_DATA;
        }
        if (immediate == 0 && !unsolicited) {
            return;
        }
        if (dataError == null
                && session.nexus().hasUnit(command.lun())
                && allocateBuffer(unsolicited ? unsolicitedMax : immediate)) {
            area.use(buffer, 0, sums);
        } else {
            isDiscarding = true;
            area.skip();
        }
    }

    /**
     * Allocates one buffer for all the data if memory allows, otherwise for the unsolicited data
     * only.
     */
    private boolean allocateBuffer(int bytes) {
        int all = (int) Math.min(offeredBytes(), IoRequest.TRANSFER_BYTES_MAX);
        if (bytes < all
                && session.beginsAtOnce(command)
                && connection.credit().tryTake(this, all)) {
            useBuffer(new byte[all]);
            return true;
        }
        boolean isWhole = bytes == all && session.beginsAtOnce(command);
        if (!(isWhole ? session.memory().tryTakeWhole(bytes) : session.memory().tryTake(bytes))) {
            return false;
        }
        unsolicitedBytes = bytes;
        useBuffer(new byte[bytes]);
        return true;
    }

    /** The new buffer must already contain the data received so far. */
    private void useBuffer(byte[] next) {
        buffer = next;
        if (connection.parameters().dataDigest()) {
            ArrivalSums known = sums;
            sums = known == null ? new ArrivalSums(next.length) : known.resized(next.length);
        }
    }

    /** The command's PDU is complete, with {@code bytes} of immediate data. */
    void onImmediateData(int bytes) {
        if (dataError == null) {
            arrived = bytes;
        }
    }

    /** The header of a Data-Out for this task; chooses where its data goes. */
    void onDataHeader(DataOutPdu pdu, DataArea area) {
        if (dataError == null) {
            dataError = fault(pdu, area.length());
        }
        if (dataError == null && !over && !isDiscarding) {
            area.use(buffer, arrived, sums);
        } else {
            area.skip();
        }
    }

    private @Nullable Sense fault(DataOutPdu pdu, int bytes) {
        boolean solicited = pdu.targetTransferTag() != Bhs.RESERVED_TAG;
        Transfer transfer = transfers.peek();
        if (!session.rules().has(Rule.TASK_TAG)) {
            return null;
        }
        if (solicited
                ? transfer == null || transfer.tag() != pdu.targetTransferTag()
                : !unsolicited) {
            return Sense.UNEXPECTED_UNSOLICITED_DATA;
        }
        if (pdu.dataSn() != dataSn || pdu.bufferOffset() != arrived) {
            // as if a PDU before it were lost, RFC 7143 section 7.8
            return Sense.PROTOCOL_SERVICE_CRC_ERROR;
        }
        int end = solicited && transfer != null ? transfer.end() : unsolicitedMax;
        boolean tooMuch = bytes > end - arrived;
        boolean tooLittle = solicited && pdu.last() && bytes < end - arrived;
        return tooMuch || tooLittle ? Sense.INCORRECT_AMOUNT_OF_DATA : null;
    }

    /** A Data-Out is complete. */
    void onData(DataOutPdu pdu, int bytes, boolean intact) {
        if (!intact && dataError == null) {
            dataError = Sense.PROTOCOL_SERVICE_CRC_ERROR;
        }
        if (dataError == null) {
            arrived += bytes;
            dataSn++;
        }
        if (pdu.last()) {
            dataSn = 0;
            if (pdu.targetTransferTag() == Bhs.RESERVED_TAG) {
                unsolicited = false;
            } else {
                transfers.poll();
            }
        }
        advance();
    }

    @Override
    public void receive(int bytes, Runnable next) {
        transferBytes = bytes;
        wanted = (int) Math.min(bytes, offeredBytes());
        if (isDiscarding && wanted > 0 && dataError == null) {
            noMemory();
            return;
        }
        afterData = next;
        if (buffer.length >= wanted || dataError != null) {
            begin();
        } else {
            connection.credit().take(this, wanted - credit, this::begin);
        }
    }

    /** Memory for all the data has been reserved. */
    private void begin() {
        begun = true;
        advance();
    }

    /** Requests more data, or runs the continuation if all data has arrived. */
    private void advance() {
        if (over || unsolicited) {
            return;
        }
        Runnable end = ending;
        Runnable next = afterData;
        if (end != null) {
            ending = null;
            end(end);
        } else if (!begun || next == null) {
            return;
        } else if (dataError != null) {
            if (transfers.isEmpty()) {
                afterData = null;
                check(dataError);
            }
        } else if (arrived >= wanted) {
            afterData = null;
            next.run();
        } else {
            request();
        }
    }

    /** Sends as many R2Ts as may be open, section 4.2.5.2. */
    private void request() {
        // not earlier: part of an unsolicited PDU may already be in the old buffer
        if (buffer.length < wanted) {
            byte[] whole = new byte[wanted];
            System.arraycopy(buffer, 0, whole, 0, arrived);
            useBuffer(whole);
            releaseUnsolicited();
        }
        requested = Math.max(requested, arrived);
        while (requested < wanted
                && transfers.size() < connection.parameters().maxOutstandingR2t()) {
            int bytes = Math.min(wanted - requested, connection.parameters().maxBurstLength());
            int tag = session.nextTransferTag();
            transfers.add(new Transfer(tag, requested + bytes));
            connection.send(
                    new R2tPdu(
                            command.lun(),
                            command.initiatorTaskTag(),
                            tag,
                            connection.peekStatSn(),
                            session.expCmdSn(),
                            session.maxCmdSn(),
                            r2tSn++,
                            requested,
                            bytes));
            requested += bytes;
        }
    }

    @Override
    public Payload received() {
        return Payload.of(buffer, sums).slice(0, Math.min(arrived, transferBytes));
    }

    // ---- the command set's side

    @Override
    public byte[] cdb() {
        return command.cdb();
    }

    @Override
    public long lun() {
        return command.lun();
    }

    @Override
    public long offeredBytes() {
        return command.write() ? expected : 0;
    }

    @Override
    public boolean hasOtherTasks() {
        return session.taskCount() > 1;
    }

    /**
     * Releases the memory for the initiator's data first, since that data is consumed or unwanted:
     * commands that hold memory while waiting for more could deadlock.
     */
    @Override
    public void reserve(int bytes, Runnable next) {
        discardData();
        connection.credit().take(this, bytes, next);
    }

    /** Discards the data received so far and any that follows. */
    private void discardData() {
        if (buffer.length > 0) {
            isDiscarding = true;
            useBuffer(NONE);
            releaseCredit();
        }
    }

    private void releaseCredit() {
        releaseUnsolicited();
        int bytes = credit;
        credit = 0;
        connection.credit().release(bytes);
    }

    private void releaseUnsolicited() {
        long bytes = unsolicitedBytes;
        if (bytes > 0) {
            unsolicitedBytes = 0;
            session.memory().release(bytes);
        }
    }

    @Override
    public void credited(int bytes) {
        credit += bytes;
    }

    private void noMemory() {
        status(hasOtherTasks() ? ScsiStatus.TASK_SET_FULL : ScsiStatus.BUSY);
    }

    @Override
    public void submit(IoRequest request, Consumer<IoResult> done) {
        if (!(request instanceof IoRequest.CompareAndWrite)) {
            submitNow(request, done);
            return;
        }
        // The volume must learn which statuses the host has received, or it would treat a second
        // command as the retry of one that another connection completed (ADR 9).
        session.afterResponseFence(
                connection,
                () -> {
                    if (!over) {
                        submitNow(request, done);
                        comparison = submitted;
                    }
                });
    }

    private void submitNow(IoRequest request, Consumer<IoResult> done) {
        if (request instanceof IoRequest.Write write) {
            connection.host().awaited(write.volume(), arrivalNanos);
        }
        submitted =
                connection
                        .host()
                        .submit(
                                request,
                                stamp,
                                result -> {
                                    submitted = NOT_SUBMITTED;
                                    if (!over) {
                                        done.accept(result);
                                    }
                                });
    }

    @Override
    public boolean isPermitted(VolumeId volume, AccessKind kind) {
        return session.association().isPermitted(volume, kind);
    }

    @Override
    public void reservations(VolumeId volume, Consumer<Optional<ReservationTable>> done) {
        session.association().reservations(volume, unlessOver(done));
    }

    @Override
    public void use(VolumeId volume, Runnable next) {
        session.association()
                .use(
                        volume,
                        unlessOver(error ->
                                error.ifPresentOrElse(
                                        failure ->
                                                ErrorMapping.fail(this, failure, hasOtherTasks()),
                                        next)));
    }

    @Override
    public void onProbe() {
        session.association().onProbe();
    }

    @Override
    public void onUnknownUnit() {
        session.association().onUnknownUnit(Lun.decode(lun()));
    }

    @Override
    public void copyPoint(VolumeId volume, long number, Consumer<Optional<CopyPoint>> done) {
        session.association().copyPoint(volume, number, unlessOver(done));
    }

    @Override
    public void totals(VolumeId volume, Consumer<VolumeTotals> done) {
        session.association().totals(volume, unlessOver(done));
    }

    @Override
    public void move(VolumeId volume, NodeId target, Consumer<MoveResult> done) {
        session.association().move(volume, target, unlessOver(done));
    }

    private <T> Consumer<T> unlessOver(Consumer<T> done) {
        return value -> {
            if (!over) {
                done.accept(value);
            }
        };
    }

    @Override
    public void good() {
        end(() -> {
            if (comparison != NOT_SUBMITTED) {
                connection.deliveries().onStatus(connection.peekStatSn(), comparison);
            }
            connection.respond(this, ScsiStatus.GOOD, Payload.EMPTY, transferBytes);
        });
    }

    @Override
    public void goodAhead() {
        if (!over && !isBackground) {
            isBackground = true;
            session.toBackground(this);
            connection.respond(this, ScsiStatus.GOOD, Payload.EMPTY, transferBytes);
        }
    }

    @Override
    public void later(long nanos, Runnable next) {
        session.shard()
                .schedule(
                        nanos,
                        () -> {
                            if (!over) {
                                next.run();
                            }
                        });
    }

    @Override
    public void goodWith(Payload data) {
        end(() -> connection.respondWithData(this, data));
    }

    @Override
    public void check(Sense sense) {
        Payload segment = segment(sense);
        end(() -> connection.respond(this, ScsiStatus.CHECK_CONDITION, segment, transferBytes));
    }

    @Override
    public void checkBehind(Payload data, Sense sense) {
        Payload segment = segment(sense);
        end(() -> connection.respondBehindData(this, data, segment));
    }

    private Payload segment(Sense sense) {
        byte[] bytes = sense.encode(session.nexus().hasDescriptorSense(command.lun()));
        byte[] segment = new byte[2 + bytes.length];
        segment[1] = (byte) bytes.length;
        System.arraycopy(bytes, 0, segment, 2, bytes.length);
        return Payload.of(segment);
    }

    @Override
    public void status(int status) {
        end(() -> connection.respond(this, status, Payload.EMPTY, transferBytes));
    }

    @Override
    public boolean hasQueries() {
        return connection.hasQueries();
    }

    @Override
    public void abortedByOther() {
        if (isBackground) {
            abandon();
        } else if (session.nexus().hasTaskAborted(command.lun())) {
            status(ScsiStatus.TASK_ABORTED);
        } else if (!over) {
            abandon();
            session.nexus().onCommandsCleared(command.lun());
        }
    }

    private void end(Runnable how) {
        if (over) {
            return;
        }
        if (unsolicited) {
            // receive all unsolicited data before sending the status
            afterData = null;
            ending = how;
            discardData();
            return;
        }
        stop();
        if (!isBackground) {
            how.run();
        }
        releaseCredit(); // after the response is charged, so that its memory is always counted
    }

    /** Stops the task without a status, and without waiting for its I/O in flight. */
    void abandon() {
        if (!over) {
            stop();
            releaseCredit();
        }
    }

    private void stop() {
        over = true;
        afterData = null;
        ending = null;
        session.forget(this);
    }

    /** R2T and Data-In PDUs so far. */
    int dataSnSoFar() {
        return r2tSn;
    }

    /** Bytes that the initiator expects to be sent. */
    long expectedRead() {
        return command.write() ? 0 : expected;
    }

    /** Bytes that the initiator expects to move, either way. */
    long expectedBytes() {
        return expected;
    }
}
