package io.ashlar.replication.group.blocks;

import io.ashlar.chunkstore.Blocks;
import io.ashlar.common.BlockRange;
import io.ashlar.common.ChunkId;
import io.ashlar.common.DeviceId;
import io.ashlar.replication.coding.Fragment;
import io.ashlar.replication.coding.ReedSolomon;
import io.ashlar.replication.coding.Stripe;
import io.ashlar.replication.group.replica.GroupContext;
import io.ashlar.replication.group.shared.FragmentClient;
import io.ashlar.replication.group.shared.GroupEnvironment;
import io.ashlar.replication.wire.FragmentMessage;
import io.ashlar.replication.wire.FragmentMessage.Reply;
import io.ashlar.replication.wire.FragmentMessage.Status;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * Reads a damaged stripe row by row. A <em>row</em> is the block with the same number in every
 * fragment, and can be decoded whatever has happened to the other rows. Corrupt blocks are found by
 * halving the range that a device refuses. Owned by the group's shard.
 */
public final class StripeRows {
    /**
     * @param data the rows of each data fragment, with zeros for the unreadable blocks
     * @param unreadable positions in the stripe
     * @param lost those of them that no node's return can make readable
     * @param damaged the fragments that working devices lack, or have corrupt
     * @param damagedPerRow the most of those that any readable row has
     */
    public record Result(
            List<Blocks> data, BitSet unreadable, BitSet lost, BitSet damaged, int damagedPerRow) {}

    private final GroupContext group;
    private final GroupEnvironment environment;
    private final ChunkId chunk;
    private final Stripe stripe;
    private final int first;
    private final int count;
    private final long deadlineNanos;
    private final Consumer<Result> done;

    /** For each row, the intact blocks by fragment, and the fragments that have it damaged. */
    private final List<TreeMap<Integer, Blocks>> intact = new ArrayList<>();

    private final List<BitSet> damaged = new ArrayList<>();

    /** The fragments whose devices no node has. */
    private final BitSet gone = new BitSet();

    private int outstanding;

    /**
     * @param done runs on the group's shard, also after the term has ended
     */
    public StripeRows(
            GroupContext group,
            ChunkId chunk,
            Stripe stripe,
            int first,
            int count,
            long timeoutNanos,
            Consumer<Result> done) {
        this.group = group;
        this.environment = group.environment();
        this.chunk = chunk;
        this.stripe = stripe;
        this.first = first;
        this.count = count;
        this.done = done;
        deadlineNanos = group.environment().clock().nanos() + timeoutNanos;
    }

    /**
     * @param silent the fragments that have just failed to answer, and are not asked again
     */
    public void read(BitSet silent) {
        for (int row = 0; row < count; row++) {
            intact.add(new TreeMap<>());
            damaged.add(new BitSet());
        }
        FragmentClient client = environment.fragments();
        outstanding++;
        for (int index = 0; index < stripe.code().width(); index++) {
            DeviceId device = stripe.fragments().get(index).device();
            if (client.nodeOf(device) == null) {
                gone.set(index);
            } else if (client.isUp(device) && !silent.get(index)) {
                fetch(index, first, count);
            }
        }
        onAnswered();
    }

    private void ask(int index, int from, int length, boolean isOnlyDigest, Consumer<Reply> then) {
        outstanding++;
        Fragment fragment = stripe.fragments().get(index);
        var range = new BlockRange(chunk.in(fragment.number()), from, length);
        environment
                .fragments()
                .ask(
                        fragment.device(),
                        id ->
                                new FragmentMessage.Get(
                                        id,
                                        fragment.device(),
                                        group.fragmentHome(),
                                        range,
                                        isOnlyDigest),
                        Math.max(1, deadlineNanos - environment.clock().nanos()),
                        group.shard(),
                        reply -> {
                            then.accept(reply);
                            onAnswered();
                        });
    }

    private void fetch(int index, int from, int length) {
        ask(
                index,
                from,
                length,
                false,
                reply -> {
                    Blocks blocks = reply.blocks();
                    if (reply.status() == Status.DONE
                            && blocks.count() == length
                            && blocks.firstMismatch() < 0) {
                        onBlocks(index, from, blocks);
                    } else if (reply.status() == Status.DAMAGED && length == count && length > 1) {
                        // An inspection succeeds if nothing is corrupt, so the fragment is absent.
                        ask(
                                index,
                                from,
                                length,
                                true,
                                inspected -> {
                                    if (inspected.status() == Status.DONE) {
                                        noteDamage(index, from, length);
                                    } else if (inspected.status() == Status.DAMAGED) {
                                        halve(index, from, length);
                                    }
                                });
                    } else if (reply.status() == Status.DAMAGED) {
                        halve(index, from, length);
                    }
                });
    }

    private void halve(int index, int from, int length) {
        if (length == 1) {
            noteDamage(index, from, 1);
        } else {
            fetch(index, from, length / 2);
            fetch(index, from + length / 2, length - length / 2);
        }
    }

    private void noteDamage(int index, int from, int length) {
        damaged.subList(from - first, from - first + length).forEach(row -> row.set(index));
    }

    private void onBlocks(int index, int from, Blocks blocks) {
        boolean isParity = index >= stripe.code().data();
        boolean allMatch = stripe.matches(index, from, blocks);
        for (int i = 0; i < blocks.count(); i++) {
            Blocks block = blocks.part(i, 1);
            if (allMatch || (!isParity && stripe.matches(index, from + i, block))) {
                intact.get(from + i - first).put(index, block);
            } else {
                noteDamage(index, from + i, 1);
            }
        }
    }

    private void onAnswered() {
        if (--outstanding == 0) {
            environment.coding().compute(this::decode, group.shard(), done);
        }
    }

    /** Runs on a worker, when nothing else touches this object any more. */
    private Result decode() {
        var coder = new ReedSolomon(stripe.code());
        int dataFragments = stripe.code().data();
        List<List<Blocks>> data =
                Stream.<List<Blocks>>generate(ArrayList::new).limit(dataFragments).toList();
        BitSet unreadable = new BitSet();
        BitSet lost = new BitSet();
        BitSet anyDamage = new BitSet();
        int damagedPerRow = 0;
        for (int row = 0; row < count; row++) {
            TreeMap<Integer, Blocks> known = intact.get(row);
            anyDamage.or(damaged.get(row));
            BitSet missing = (BitSet) gone.clone();
            missing.or(damaged.get(row));
            for (int index = 0; index < dataFragments; index++) {
                if (index * stripe.fragmentBlocks() + first + row >= stripe.checksums().length) {
                    known.put(index, Blocks.zeros(1)); // padding
                    missing.clear(index);
                }
            }
            boolean isLost = missing.cardinality() > stripe.code().parity();
            damagedPerRow = Math.max(damagedPerRow, isLost ? 0 : damaged.get(row).cardinality());
            for (int index = 0; index < dataFragments; index++) {
                int position = index * stripe.fragmentBlocks() + first + row;
                Blocks block = known.get(index);
                if (block == null && known.size() >= dataFragments) {
                    block = coder.compute(index, known);
                    if (!stripe.matches(index, first + row, block)) {
                        block = null;
                        lost.set(position);
                    }
                }
                if (block == null) {
                    unreadable.set(position);
                    // A block that is only unreachable needs no other fragment.
                    if (isLost && missing.get(index)) {
                        lost.set(position);
                    }
                }
                data.get(index).add(block == null ? Blocks.zeros(1) : block);
            }
        }
        return new Result(
                data.stream().map(Blocks::joined).toList(),
                unreadable,
                lost,
                anyDamage,
                damagedPerRow);
    }
}
