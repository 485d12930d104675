package io.ashlar.iscsi.scsi.block;

import io.ashlar.common.Sizes;
import io.ashlar.common.data.Payload;
import io.ashlar.iscsi.scsi.task.ScsiTask;
import io.ashlar.iscsi.scsi.task.Sense;
import io.ashlar.volume.IoError;
import io.ashlar.volume.IoRequest;
import io.ashlar.volume.IoResult;

/**
 * Locates the first unreadable block of a failed read by bisection, so that the host loses only
 * that block: it gets the preceding data, and the LBA in INFORMATION (SBC-3 section 4.18.1). Owned
 * by the session's shard.
 */
public final class LostBlock {
    private final ScsiTask task;
    private final IoRequest.Read read;
    private final int blockBytes;

    /** The readable data before that block. */
    private final byte[] before;

    /**
     * @param read the request that failed
     * @param blockBytes the logical block size
     */
    public LostBlock(ScsiTask task, IoRequest.Read read, int blockBytes) {
        this.task = task;
        this.read = read;
        this.blockBytes = blockBytes;
        this.before = new byte[Transfers.isRead(task.cdb()) ? read.length() : 0];
    }

    /** Completes the task with a medium error that has the block's LBA. */
    public void locate() {
        narrow(read.offset(), read.offset() + read.length());
    }

    /** Everything before {@code from} is readable, and something before {@code to} is not. */
    private void narrow(long from, long to) {
        long first = from / Sizes.BLOCK_BYTES;
        long blocks = (to - 1) / Sizes.BLOCK_BYTES - first + 1;
        if (blocks == 1) {
            Sense sense = Sense.UNRECOVERED_READ.with(from / blockBytes);
            int known = Math.min(before.length, (int) (from - read.offset()));
            task.checkBehind(Payload.of(before).slice(0, known), sense);
            return;
        }
        long middle = (first + blocks / 2) * Sizes.BLOCK_BYTES;
        task.submit(
                new IoRequest.Read(read.volume(), from, (int) (middle - from)),
                result -> {
                    if (result instanceof IoResult.Done(Payload data)) {
                        if (before.length > 0) {
                            int at = (int) (from - read.offset());
                            data.copyTo(0, before, at, data.length());
                        }
                        narrow(middle, to);
                    } else if (result instanceof IoResult.Failed(IoError error)
                            && error == IoError.UNRECOVERED_READ) {
                        narrow(from, middle);
                    } else {
                        // the read failed, but its location cannot be determined now
                        task.check(Sense.UNRECOVERED_READ);
                    }
                });
    }
}
