package io.ashlar.iscsi.scsi.copy;

import io.ashlar.iscsi.scsi.task.Completion;
import io.ashlar.iscsi.scsi.task.Sense;
import io.ashlar.iscsi.scsi.task.TimeLimit;
import io.ashlar.volume.ByteRange;
import java.util.List;

/**
 * Writes a ROD's data to ranges of a unit sequentially, as the host's writes on the command's path.
 * When its {@link TimeLimit} expires it reports its progress, and the host continues with another
 * command (SBC-4 section 4.28.2). Owned by the session's shard.
 */
final class RodCopy {
    private final CopyOperation copy;
    private final Rod rod;
    private final long from;
    private final List<ByteRange> to;

    /** The ROD's bytes from the start offset, rounded up to whole blocks. */
    private final long available;

    private int range;
    private long inRange;
    private final TimeLimit time;

    /**
     * @param from the byte offset in the ROD
     */
    RodCopy(CopyOperation copy, Rod rod, long from, List<ByteRange> to) {
        this.copy = copy;
        this.rod = rod;
        this.from = from;
        this.to = to;
        this.time = TimeLimit.of(copy.task());
        long block = copy.unit().blockBytes();
        this.available = (rod.bytes() - from + block - 1) / block * block;
    }

    void start() {
        copy.task().reserve(rod.memoryBytes(), this::next);
    }

    private void next() {
        long done = copy.bytes();
        if (range == to.size()) {
            copy.end(Completion.GOOD);
            return;
        }
        if (done == available || (time.isOver() && done > 0)) {
            Sense sense = done == 0 ? Sense.NOTHING_COPIED : Sense.COPY_UNDERRUN;
            copy.end(Completion.check(sense.with(done / copy.unit().blockBytes())));
            return;
        }
        ByteRange target = to.get(range);
        long left = Math.min(target.bytes() - inRange, available - done);
        int step = (int) Math.min(left, rod.stepBytes());
        copy.submit(
                rod.write(from + done, copy.unit().volume().id(), target.offset() + inRange, step),
                _ -> onStep(step));
    }

    private void onStep(int bytes) {
        copy.copied(bytes);
        inRange += bytes;
        if (inRange == to.get(range).bytes()) {
            range++;
            inRange = 0;
        }
        next();
    }
}
