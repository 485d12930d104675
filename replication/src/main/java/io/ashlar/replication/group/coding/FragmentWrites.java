package io.ashlar.replication.group.coding;

import io.ashlar.chunkstore.Blocks;
import io.ashlar.common.ChunkId;
import io.ashlar.common.DeviceId;
import io.ashlar.common.ErasureCode;
import io.ashlar.metadata.cluster.FragmentLayout.Target;
import io.ashlar.metadata.cluster.NodeRecord;
import io.ashlar.metadata.cluster.PoolCoding;
import io.ashlar.replication.PgRules.Rule;
import io.ashlar.replication.coding.Fragment;
import io.ashlar.replication.coding.FragmentPlacement;
import io.ashlar.replication.coding.Stripe;
import io.ashlar.replication.coding.StripeMap;
import io.ashlar.replication.coding.StripeMapCodec;
import io.ashlar.replication.group.blocks.ChunkIndex;
import io.ashlar.replication.group.shared.FragmentClient;
import io.ashlar.replication.wire.FragmentMessage;
import io.ashlar.replication.wire.FragmentMessage.Status;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** The new fragments of one change of a stripe map. Owned by the group's shard. */
final class FragmentWrites {
    private final CodingTerm term;
    private final ChunkId chunk;

    /** As it was when the change began. */
    final PoolCoding coding;

    final FragmentPlacement placement;
    private final long round;
    private final List<Fragment> sent = new ArrayList<>();

    /** The blocks that the change frees on each device, less those that it has sent there. */
    private final Map<DeviceId, Integer> freedBlocks = new HashMap<>();

    FragmentWrites(CodingTerm term, ChunkId chunk) {
        this.term = term;
        this.chunk = chunk;
        coding = term.group.coding();
        round = term.group.inventory().round();
        placement = new FragmentPlacement(coding.layout(), term.group.inventory(), chunk);
    }

    /** Records that the change frees blocks of a device, which its fragments may use. */
    void willFree(DeviceId device, int blocks) {
        freedBlocks.merge(device, blocks, Integer::sum);
    }

    /** Whether the change frees as much on the device as it stores there, with these blocks. */
    private boolean takeFreed(DeviceId device, int blocks) {
        return freedBlocks.merge(device, -blocks, Integer::sum) >= 0;
    }

    /** Otherwise the device would refuse the fragment, after it has crossed the network. */
    private boolean mayHaveRoom(DeviceId device, int blocks) {
        NodeRecord node = term.environment.fragments().nodeOf(device);
        return node == null
                || freedBlocks.getOrDefault(device, 0) >= blocks
                || !term.environment.rules().has(Rule.HEADROOM)
                || !term.environment.leases().lacksHeadroom(node.process(), device);
    }

    /**
     * Stores a fragment on the first candidate that is up and accepts it.
     *
     * @param domains the failure domains of the stripe's other fragments, to which this one's is
     *     added
     * @param done receives null if no candidate has stored it
     */
    void store(
            Stripe stripe,
            int index,
            Blocks blocks,
            List<Target> candidates,
            Set<String> domains,
            Consumer<@Nullable Fragment> done) {
        FragmentClient client = term.environment.fragments();
        List<Target> usable =
                candidates.stream()
                        .filter(each ->
                                !domains.contains(each.domain())
                                        && client.isUp(each.device())
                                        && mayHaveRoom(each.device(), blocks.count()))
                        .toList();
        if (usable.isEmpty()) {
            done.accept(null);
            return;
        }
        Target target =
                usable.stream()
                        .filter(each -> client.isFast(each.device()))
                        .findFirst()
                        .orElse(usable.getFirst());
        var fragment =
                new Fragment(
                        target.device(),
                        term.nextFragmentNumber(),
                        stripe.fragments().get(index).digest());
        domains.add(target.domain());
        sent.add(fragment);
        term.writing.add(fragment.number());
        boolean waits = term.environment.rules().has(Rule.FRAGMENTS_STORED);
        boolean isReplacement = takeFreed(target.device(), blocks.count());
        client.ask(
                target.device(),
                id -> {
                    var put =
                            new FragmentMessage.Put(
                                    id,
                                    target.device(),
                                    term.group.fragmentHome(),
                                    chunk.in(fragment.number()),
                                    blocks);
                    var description = new StripeMap(List.of(stripe.describing(index, fragment)));
                    return new FragmentMessage.Store(
                            StripeMapCodec.encode(description), isReplacement, put);
                },
                FragmentClient.BACKGROUND_NANOS,
                term.group.shard(),
                reply -> {
                    if (!term.primary.isServing() || !waits) {
                        return;
                    }
                    if (reply.status() == Status.DONE && reply.digest() == fragment.digest()) {
                        done.accept(fragment);
                    } else {
                        domains.remove(target.domain());
                        store(
                                stripe,
                                index,
                                blocks,
                                candidates.stream().filter(each -> !each.equals(target)).toList(),
                                domains,
                                done);
                    }
                });
        if (!waits) {
            done.accept(fragment);
        }
    }

    /** Stores all fragments of a new stripe at once. Passes null unless all are stored. */
    void storeAll(
            ErasureCode code,
            LiveBlocks.Packed packed,
            List<Blocks> fragments,
            Consumer<@Nullable Stripe> done) {
        Function<List<Fragment>, Stripe> with =
                placed -> new Stripe(code, placed, packed.extents(), packed.checksums());
        Stripe unplaced =
                with.apply(
                        fragments.stream()
                                .map(blocks ->
                                        Fragment.missing(Fragment.digestOf(blocks.checksums())))
                                .toList());
        List<Target> candidates = placement.candidates();
        Set<String> domains = new HashSet<>();
        TreeMap<Integer, Fragment> stored = new TreeMap<>();
        int[] left = {fragments.size()};
        for (int i = 0; i < fragments.size(); i++) {
            int index = i;
            store(
                    unplaced,
                    index,
                    fragments.get(i),
                    candidates,
                    domains,
                    fragment -> {
                        if (fragment != null) {
                            stored.put(index, fragment);
                        }
                        if (--left[0] == 0) {
                            done.accept(
                                    stored.size() == fragments.size()
                                            ? with.apply(List.copyOf(stored.values()))
                                            : null);
                        }
                    });
        }
    }

    /**
     * Commits the map, unless the coding has had a revision, or the inventory a round, since this
     * change began: the group may have reported that one already.
     *
     * @param done receives whether it was committed
     */
    void commit(ChunkIndex former, StripeMap map, Consumer<Boolean> done) {
        BooleanSupplier isWanted =
                () ->
                        term.mayRepair(chunk)
                                && term.group.inventory().round() == round
                                && (term.group.coding().revision() == coding.revision()
                                        || !term.environment.rules().has(Rule.FRAGMENTS_IN_LAYOUT));
        term.maps.replace(
                former,
                map,
                isWanted,
                isCommitted -> {
                    end(isCommitted ? map : former.map());
                    done.accept(isCommitted);
                });
    }

    /** Deletes the fragments that the map does not name. */
    void end(StripeMap map) {
        sent.forEach(fragment -> term.writing.remove(fragment.number()));
        freedBlocks.clear();
        sent.removeAll(map.fragments());
        term.maps.delete(chunk, sent);
    }
}
