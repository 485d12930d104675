package io.ashlar.replication.group.primary;

import io.ashlar.chunkstore.BlockCipher;
import io.ashlar.chunkstore.Blocks;
import io.ashlar.chunkstore.LogEntry;
import io.ashlar.common.BlockRange;
import io.ashlar.common.Sizes;
import io.ashlar.common.data.CompareMark;
import io.ashlar.common.data.Payload;
import io.ashlar.replication.PgReply;
import io.ashlar.replication.PgRequest;
import io.ashlar.replication.PgRules;
import io.ashlar.replication.PgRules.Rule;
import io.ashlar.replication.group.blocks.ReadModifyWrite;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * COMPARE AND WRITE at a primary (docs/dev/protocol.md, "Compare and write"; ADR 9). The block is
 * locked from the comparison until the result is appended to the log. The reply waits for that
 * entry to commit, which proves that the compared data was committed and that the term was still
 * current. A miscompare also appends an entry, with the contents found. Owned by the group's shard.
 */
record CompareRequests(Primary primary, PgRules rules, ReadModifyWrite blocks) {

    /**
     * Executes the request once the block is unlocked.
     *
     * @param isDropped whether the request has already been completed
     */
    void admit(
            PgRequest what,
            BlockRange range,
            BlockCipher cipher,
            BooleanSupplier isDropped,
            Consumer<PgReply> done) {
        blocks.read(
                range,
                Rule.COMPARE_HELD,
                cipher,
                isDropped,
                found -> decide(what, range, cipher, found, done),
                done);
    }

    private void decide(
            PgRequest what,
            BlockRange range,
            BlockCipher cipher,
            @Nullable Blocks found,
            Consumer<PgReply> done) {
        if (found == null) {
            done.accept(new PgReply.Unrecovered(range + " has no intact copy"));
        } else if (what instanceof PgRequest.CompareAndWrite compare) {
            compare(compare, range, cipher, found, done);
        } else if (what instanceof PgRequest.Settle settle) {
            settle(settle, range, cipher.seal(range, found), done);
        }
    }

    private void compare(
            PgRequest.CompareAndWrite what,
            BlockRange range,
            BlockCipher cipher,
            Blocks found,
            Consumer<PgReply> done) {
        if (crc(what.compared()) != what.checksums()[0]
                || crc(what.data()) != what.checksums()[1]) {
            done.accept(new PgReply.Damaged("checksums of a comparison do not match its data"));
            return;
        }
        CompareMark mark = cipher.seal(what.mark());
        int at = mark.offset() - range.first() * Sizes.BLOCK_BYTES;
        Payload here = found.data().slice(at, mark.length());
        List<CompareMark> holding =
                new ArrayList<>(primary.log().marks().outside(range, mark.offset(), mark.length()));
        if (isSame(here, what.compared())) {
            byte[] merged = found.data().toByteArray();
            what.data().copyTo(0, merged, at, what.data().length());
            holding.add(mark);
            int checksum = found.checksumWith(at, mark.length(), what.checksums()[1]);
            Blocks written = new Blocks(Payload.of(merged), new int[] {checksum});
            primary.log()
                    .append(LogEntry.Kind.WRITE, range, cipher.seal(range, written), holding, done);
        } else if (isRetry(primary.log().marks().at(what.chunk(), mark.offset()), mark, what)
                && isSame(here, what.data())) {
            // Already executed, and the block is unchanged since. The mark now belongs to this
            // command.
            holding.add(mark);
            primary.log().appendContents(range, cipher.seal(range, found), holding, done);
        } else {
            PgReply other = new PgReply.Done(here, new int[] {crc(here)});
            primary.appendContents(
                    range,
                    cipher.seal(range, found),
                    reply -> done.accept(reply instanceof PgReply.Done ? other : reply));
        }
    }

    /**
     * Whether a command may be a retry of one that was executed: either the same command, resent by
     * an owner, or the same host's command with the same operands over a path on which the host
     * cannot have received the result.
     */
    private boolean isRetry(
            @Nullable CompareMark known, CompareMark mark, PgRequest.CompareAndWrite what) {
        if (known == null) {
            return false;
        }
        if (known.ofCommand().equals(mark.ofCommand())) {
            return true;
        }
        if (what.answered().contains(known.ofCommand()) && rules.has(Rule.COMPARE_ANSWERED)) {
            return false;
        }
        return known.hasOperandsOf(mark)
                && (known.host() == mark.host() || !rules.has(Rule.COMPARE_HOST))
                && (known.origin() != mark.origin() || !rules.has(Rule.COMPARE_ORIGIN));
    }

    private void settle(
            PgRequest.Settle what, BlockRange range, Blocks stored, Consumer<PgReply> done) {
        CompareMark mark = what.mark();
        CompareMark known = primary.log().marks().at(what.chunk(), mark.offset());
        boolean isKnown = known != null && known.ofCommand().equals(mark.ofCommand());
        // If an uncommitted entry replaced the mark, rolling it back would restore the mark.
        boolean isGone = !isKnown && !primary.isUncommitted(range);
        if (isGone || !rules.has(Rule.COMPARE_SETTLED)) {
            done.accept(PgReply.DONE);
            return;
        }
        CompareMarks marks = primary.log().marks();
        primary.log()
                .appendContents(
                        range,
                        stored,
                        isKnown
                                ? marks.outside(range, mark.offset(), mark.length())
                                : marks.of(range),
                        done);
    }

    private static int crc(Payload data) {
        return data.crc32c(0, data.length());
    }

    private static boolean isSame(Payload one, Payload other) {
        return Arrays.equals(one.toByteArray(), other.toByteArray());
    }
}
