package io.ashlar.replication.group.blocks;

import io.ashlar.chunkstore.BlockCipher;
import io.ashlar.chunkstore.Blocks;
import io.ashlar.common.BlockRange;
import io.ashlar.replication.PgReply;
import io.ashlar.replication.PgRules;
import io.ashlar.replication.PgRules.Rule;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Read-modify-write at a primary: locks a range from before the read until the result is appended
 * to the log, so that no other write intervenes. Owned by the group's shard.
 */
public record ReadModifyWrite(PgRules rules, RangeLock gate, LayeredReader seen) {

    /**
     * Locks and reads a range, and unlocks it when {@code then} returns.
     *
     * @param holding the rule that requires the lock; the simulation can switch it off
     * @param isDropped whether the request has already been completed
     * @param cipher the volume's cipher
     * @param then appends the entry, if any. Receives null if no member has intact contents. Not
     *     called for a dropped request
     * @param refused receives the reply instead if the volume's base does not answer
     */
    public void read(
            BlockRange range,
            Rule holding,
            BlockCipher cipher,
            BooleanSupplier isDropped,
            Consumer<@Nullable Blocks> then,
            Consumer<PgReply> refused) {
        gate.acquire(
                range,
                () -> {
                    if (isDropped.getAsBoolean()) {
                        gate.release(range);
                        return;
                    }
                    boolean held = rules.has(holding);
                    if (!held) {
                        gate.release(range);
                    }
                    seen.read(
                            range,
                            found -> {
                                if (!isDropped.getAsBoolean()) {
                                    then.accept(found == null ? null : cipher.open(range, found));
                                }
                                if (held) {
                                    gate.release(range);
                                }
                            },
                            () -> {
                                refused.accept(BaseBlocks.UNAVAILABLE);
                                if (held) {
                                    gate.release(range);
                                }
                            });
                });
    }
}
