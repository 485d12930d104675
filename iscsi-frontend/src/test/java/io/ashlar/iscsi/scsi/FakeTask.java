package io.ashlar.iscsi.scsi;

import io.ashlar.common.NodeId;
import io.ashlar.common.VolumeId;
import io.ashlar.common.data.Payload;
import io.ashlar.common.reservation.AccessKind;
import io.ashlar.common.reservation.Nexus;
import io.ashlar.common.reservation.ReservationTable;
import io.ashlar.iscsi.scsi.task.Lun;
import io.ashlar.iscsi.scsi.task.ScsiTask;
import io.ashlar.iscsi.scsi.task.Sense;
import io.ashlar.volume.CopyPoint;
import io.ashlar.volume.IoError;
import io.ashlar.volume.IoRequest;
import io.ashlar.volume.IoResult;
import io.ashlar.volume.MoveResult;
import io.ashlar.volume.statistics.VolumeTotals;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/** A task whose data is there at once, and whose I/Os are answered from a list. */
class FakeTask implements ScsiTask {
    /** What hosts have done, as {@link #totals} has it. */
    private static final VolumeTotals TOTALS =
            new VolumeTotals(
                    new VolumeTotals.Work(2, 512 * 5, 7_000, 4),
                    new VolumeTotals.Work(3, 512 * 6, 8_999, 0),
                    4_000_000_000L);

    private byte[] cdb = new byte[16];
    private long lun;
    private byte[] offered = new byte[0];
    private int wanted;
    private String outcome = "";
    private ReservationTable reservations = ReservationTable.EMPTY;
    private Nexus nexus = new Nexus("host,i,0x000000000001", 1);
    private byte[] dataIn = new byte[0];
    private boolean hasQueries;
    private boolean isAhead;
    private VolumeId protectedVolume = new VolumeId(999);
    final List<CopyPoint> points = new ArrayList<>();
    final List<Runnable> timers = new ArrayList<>();
    final List<IoRequest> submitted = new ArrayList<>();
    private int slowFrom = Integer.MAX_VALUE;
    private long lostByte = -1;
    private long information = -1;
    final List<NodeId> moves = new ArrayList<>();
    private MoveResult.Code moved = MoveResult.Code.MOVED;
    final ArrayDeque<IoResult> results = new ArrayDeque<>();

    static FakeTask of(String cdb) {
        FakeTask task = new FakeTask();
        byte[] bytes = HexFormat.of().parseHex(cdb.replace(" ", ""));
        System.arraycopy(bytes, 0, task.cdb, 0, bytes.length);
        return task;
    }

    FakeTask lun(int number) {
        lun = Lun.encode(number);
        return this;
    }

    FakeTask offering(byte[] data) {
        offered = data;
        return this;
    }

    /** In a session that has the functions of RFC 7144. */
    FakeTask withQueries() {
        hasQueries = true;
        return this;
    }

    /** What is reserved, and who asks. */
    FakeTask under(ReservationTable table, Nexus asking) {
        reservations = table;
        nexus = asking;
        return this;
    }

    /** Its timers run out while that I/O, counted from 1, is under way. */
    FakeTask slowFrom(int number) {
        slowFrom = number;
        return this;
    }

    /** Reads that contain this byte of the volume fail. */
    FakeTask losing(long offset) {
        lostByte = offset;
        return this;
    }

    /** What INFORMATION of the sense data has; negative if nothing. */
    long information() {
        return information;
    }

    FakeTask answering(IoResult result) {
        results.add(result);
        return this;
    }

    /** {@code good}, {@code data}, {@code check KEY/CODE}, {@code status XX} or {@code aborted}. */
    String outcome() {
        return outcome;
    }

    byte[] dataIn() {
        return dataIn;
    }

    private void end(String how) {
        if (!outcome.isEmpty()) {
            throw new AssertionError("ended twice: " + outcome + ", " + how);
        }
        outcome = how;
    }

    @Override
    public byte[] cdb() {
        return cdb;
    }

    @Override
    public long lun() {
        return lun;
    }

    @Override
    public long offeredBytes() {
        return offered.length;
    }

    @Override
    public boolean isOver() {
        return !outcome.isEmpty();
    }

    @Override
    public boolean hasOtherTasks() {
        return false;
    }

    @Override
    public void receive(int bytes, Runnable next) {
        wanted = Math.min(bytes, offered.length);
        next.run();
    }

    @Override
    public Payload received() {
        return Payload.of(offered).slice(0, wanted);
    }

    @Override
    public void reserve(int bytes, Runnable next) {
        next.run();
    }

    /** What the volume below a write-protected unit says to whatever writes. */
    FakeTask withProtected(VolumeId volume) {
        protectedVolume = volume;
        return this;
    }

    @Override
    public void submit(IoRequest request, Consumer<IoResult> done) {
        if (request.volume().equals(protectedVolume)
                && !(request instanceof IoRequest.Read)
                && !(request instanceof IoRequest.ChangeReservations)) {
            done.accept(new IoResult.Failed(IoError.READ_ONLY));
            return;
        }
        submitted.add(request);
        if (submitted.size() == slowFrom) {
            timers.forEach(Runnable::run);
        }
        if (request instanceof IoRequest.Read read
                && lostByte >= read.offset()
                && lostByte < read.offset() + read.length()) {
            done.accept(new IoResult.Failed(IoError.UNRECOVERED_READ));
            return;
        }
        done.accept(results.isEmpty() ? IoResult.DONE : results.poll());
    }

    @Override
    public boolean isPermitted(VolumeId volume, AccessKind kind) {
        return reservations.permits(nexus, kind);
    }

    @Override
    public void reservations(VolumeId volume, Consumer<Optional<ReservationTable>> done) {
        done.accept(Optional.of(reservations));
    }

    @Override
    public void use(VolumeId volume, Runnable next) {
        next.run();
    }

    @Override
    public void onUnknownUnit() {}

    @Override
    public void onProbe() {}

    @Override
    public void copyPoint(VolumeId volume, long number, Consumer<Optional<CopyPoint>> done) {
        done.accept(
                points.stream()
                        .filter(each -> each.volume().equals(volume) && each.number() == number)
                        .findFirst());
    }

    @Override
    public void totals(VolumeId volume, Consumer<VolumeTotals> done) {
        done.accept(TOTALS);
    }

    @Override
    public void move(VolumeId volume, NodeId target, Consumer<MoveResult> done) {
        moves.add(target);
        done.accept(new MoveResult(moved, 1, ""));
    }

    /** What becomes of moves. */
    FakeTask moving(MoveResult.Code code) {
        moved = code;
        return this;
    }

    @Override
    public void good() {
        end("good");
    }

    @Override
    public void goodAhead() {
        isAhead = true;
    }

    /** Whether its status has been told before its end. */
    boolean isAhead() {
        return isAhead;
    }

    @Override
    public void later(long nanos, Runnable next) {
        timers.add(next);
    }

    @Override
    public void goodWith(Payload data) {
        dataIn = data.toByteArray();
        end("data");
    }

    @Override
    public void check(Sense sense) {
        information = sense.information();
        end(
                "check "
                        + Integer.toHexString(sense.key())
                        + "/"
                        + String.format("%04x", sense.code()));
    }

    @Override
    public void checkBehind(Payload data, Sense sense) {
        dataIn = data.toByteArray();
        check(sense);
    }

    @Override
    public void status(int status) {
        end("status " + String.format("%02x", status));
    }

    @Override
    public boolean hasQueries() {
        return hasQueries;
    }

    @Override
    public void abortedByOther() {
        end("aborted");
    }
}
