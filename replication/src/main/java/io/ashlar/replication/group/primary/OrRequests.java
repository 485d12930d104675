package io.ashlar.replication.group.primary;

import io.ashlar.chunkstore.BlockCipher;
import io.ashlar.chunkstore.Blocks;
import io.ashlar.chunkstore.LogEntry;
import io.ashlar.common.BlockRange;
import io.ashlar.common.Sizes;
import io.ashlar.common.data.Payload;
import io.ashlar.replication.PgReply;
import io.ashlar.replication.PgRequest;
import io.ashlar.replication.PgRules.Rule;
import io.ashlar.replication.group.blocks.ReadModifyWrite;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * ORWRITE at a primary (ADR 11): reads whole blocks, sets the bits, and appends the result as a
 * write. An entry is appended even if no bit changed, which proves that the reply is based on
 * committed contents and a current term. Owned by the group's shard.
 */
record OrRequests(Primary primary, ReadModifyWrite blocks) {

    /**
     * Executes the request once the blocks are unlocked. The caller has verified the data's
     * checksums.
     *
     * @param isDropped whether the request has already been completed
     */
    void admit(
            PgRequest.OrWrite what,
            BlockRange range,
            BlockCipher cipher,
            BooleanSupplier isDropped,
            Consumer<PgReply> done) {
        blocks.read(
                range,
                Rule.OR_HELD,
                cipher,
                isDropped,
                found -> write(what, range, cipher, found, done),
                done);
    }

    private void write(
            PgRequest.OrWrite what,
            BlockRange range,
            BlockCipher cipher,
            @Nullable Blocks found,
            Consumer<PgReply> done) {
        if (found == null) {
            done.accept(new PgReply.Unrecovered(range + " has no intact copy"));
            return;
        }
        byte[] merged = found.data().toByteArray();
        Payload bits = what.data();
        int at = what.offset() - range.first() * Sizes.BLOCK_BYTES;
        for (int i = 0; i < bits.length(); i++) {
            merged[at + i] |= bits.array()[bits.offset() + i];
        }
        primary.log()
                .append(
                        LogEntry.Kind.WRITE,
                        range,
                        cipher.seal(range, Blocks.checksummed(Payload.of(merged))),
                        primary.log().marks().outside(range, what.offset(), bits.length()),
                        done);
    }
}
