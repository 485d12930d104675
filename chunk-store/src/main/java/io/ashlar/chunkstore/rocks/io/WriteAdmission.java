package io.ashlar.chunkstore.rocks.io;

import io.ashlar.chunkstore.RefusedBatches;
import io.ashlar.chunkstore.journal.PayloadStore;
import io.ashlar.chunkstore.rocks.index.Checkpoints;
import io.ashlar.chunkstore.rocks.space.SpaceGauge;
import io.ashlar.common.PgId;
import java.io.IOException;
import java.util.function.IntPredicate;
import org.rocksdb.RocksDBException;

/**
 * Decides whether there is space for a write, before any of it is applied. Owned by the write
 * thread.
 *
 * <ul>
 *   <li>Writes without contents (trims, drops, log and state changes) need only space in the
 *       journal, which is preallocated. So deletions work on a full file system.
 *   <li>Log entries with contents also need pages. Primaries stop sending them when the device is
 *       not writable; what still arrives was in flight or reconciles a group, and refusing it would
 *       take the replica out of service.
 *   <li>The last pages are for stripe maps, since encoded data is freed by rewriting those.
 *   <li>Copies must also leave the reserve and the spare pages untouched.
 * </ul>
 */
public record WriteAdmission(
        PayloadStore payloads,
        SpaceGauge gauge,
        Checkpoints checkpoints,
        IntPredicate compressedPools,
        RefusedBatches refused) {
    enum Decision {
        ACCEPT,
        ACCEPT_COMPRESSED,
        /** It does not fit in the journal together with the commit's earlier writes. */
        NEXT_COMMIT,
        REFUSE
    }

    /**
     * Writes with data leave {@code 1 / CONTENTS_HEADROOM_PART} of the maximum record size free for
     * deletions.
     */
    private static final int CONTENTS_HEADROOM_PART = 4;

    /** Other writes leave {@code 1 / HEADROOM_PART} free for group drops, which free the most. */
    private static final int HEADROOM_PART = 32;

    /** The size of the largest stripe map. */
    private static final int MAP_PAGES = 256;

    /**
     * May wait for a checkpoint if the write is the first of its commit.
     *
     * @param commitBytes the index batch size of the commit's earlier writes
     */
    Decision decide(PendingWrite write, boolean isFirst, int commitBytes)
            throws RocksDBException, IOException {
        PgId pg = write.group();
        if (refused.blocks(write.ops())) {
            refused.onRefused(write.ops());
            return Decision.REFUSE;
        }
        boolean isCompressed =
                pg != null
                        && !write.frees()
                        && compressedPools.test(pg.pool())
                        && gauge.hasSpaceForCompressed(write.bytes());
        int journalBytes = journalBytes(write, isCompressed, commitBytes);
        // The pages that a commit frees are available to the next.
        if (!isFirst
                && (!payloads.fits(journalBytes)
                        || (write.rewritesStripeMap() && !payloads.ensure(write.blocks())))) {
            return Decision.NEXT_COMMIT;
        }
        if (!checkpoints.awaitJournalSpace(journalBytes)
                || !(write.frees() || hasPagesFor(write))) {
            refused.onRefused(write.ops());
            return Decision.REFUSE;
        }
        refused.onAccepted(write.ops());
        gauge.onAccepted(write.bytes(), isCompressed);
        return isCompressed ? Decision.ACCEPT_COMPRESSED : Decision.ACCEPT;
    }

    private int journalBytes(PendingWrite write, boolean isCompressed, int commitBytes) {
        int recordMax = payloads.recordBytesMax();
        int headroom = recordMax / (write.frees() ? HEADROOM_PART : CONTENTS_HEADROOM_PART);
        long bytes = commitBytes + write.indexBytesMax() + (isCompressed ? write.bytes() : 0);
        bytes += write.drops() ? 0 : headroom;
        return (int) Math.min(bytes, recordMax - payloads.recordBytes());
    }

    private boolean hasPagesFor(PendingWrite write) throws IOException {
        if (!write.appends() && !gauge.hasSpaceFor(write.bytes())) {
            return false;
        }
        int withSpare = write.blocks() + (int) (gauge.spareBytes() / PayloadStore.BLOCK_BYTES);
        if (payloads.freeBytes() < (long) withSpare * PayloadStore.BLOCK_BYTES
                && !payloads.ensure(withSpare)) {
            gauge.refresh(); // so that primaries learn at once that the device is full
            if (!write.appends()) {
                return false;
            }
        }
        return payloads.ensure(write.blocks() + (write.rewritesStripeMap() ? 0 : MAP_PAGES));
    }
}
