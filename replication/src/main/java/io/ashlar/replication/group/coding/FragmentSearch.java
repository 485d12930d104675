package io.ashlar.replication.group.coding;

import io.ashlar.chunkstore.Blocks;
import io.ashlar.common.BlockRange;
import io.ashlar.common.ChunkId;
import io.ashlar.common.DeviceId;
import io.ashlar.common.PgId;
import io.ashlar.replication.coding.Fragment;
import io.ashlar.replication.coding.Stripe;
import io.ashlar.replication.coding.StripeMap;
import io.ashlar.replication.coding.StripeMapCodec;
import io.ashlar.replication.group.shared.FragmentClient;
import io.ashlar.replication.wire.FragmentList;
import io.ashlar.replication.wire.FragmentMessage;
import io.ashlar.replication.wire.FragmentMessage.Status;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.LongFunction;
import java.util.stream.Collectors;

/**
 * Asks devices which fragments of a chunk they have, and for the stripe metadata stored with them.
 * Callbacks are not run after the term has ended. Owned by the group's shard.
 */
final class FragmentSearch {
    private final CodingTerm term;
    private final ChunkId chunk;

    /** The answers so far. */
    private final SortedMap<DeviceId, FragmentList> lists = new TreeMap<>();

    private boolean areAllDescribed = true;
    private int outstanding;
    private Runnable then = () -> {};

    FragmentSearch(CodingTerm term, ChunkId chunk) {
        this.term = term;
        this.chunk = chunk;
    }

    /** Lists the fragments on those of the devices that are up. */
    void list(Collection<DeviceId> devices, Runnable done) {
        begin(done);
        for (DeviceId device : new TreeSet<>(devices)) {
            if (term.environment.fragments().isUp(device)) {
                ask(
                        device,
                        id ->
                                new FragmentMessage.Find(
                                        id, device, term.group.fragmentHome(), chunk),
                        blocks ->
                                blocks.flatMap(FragmentList::decode)
                                        .ifPresent(list -> lists.put(device, list)));
            }
        }
        onAnswer();
    }

    boolean hasAnswered(DeviceId device) {
        return lists.containsKey(device);
    }

    boolean has(Fragment fragment) {
        FragmentList list = lists.get(fragment.device());
        return list != null && list.descriptions().containsKey(fragment.number());
    }

    /**
     * Reads the descriptions of the listed fragments that a map does not name, and joins those of
     * the same stripe. Their extents may include blocks that have since become dead.
     */
    void describe(StripeMap map, Consumer<List<Stripe>> done) {
        Set<Long> named =
                map.fragments().stream().map(Fragment::number).collect(Collectors.toSet());
        SortedMap<Long, Stripe> found = new TreeMap<>();
        begin(() -> done.accept(joined(found.values())));
        lists.forEach((device, list) ->
                list.descriptions()
                        .forEach((number, count) -> {
                            if (!named.contains(number)) {
                                describe(device, number, count, found);
                            }
                        }));
        onAnswer();
    }

    /** Whether {@link #describe} could read a description of every fragment. */
    boolean areAllDescribed() {
        return areAllDescribed;
    }

    private static List<Stripe> joined(Collection<Stripe> described) {
        List<Stripe> stripes = new ArrayList<>();
        for (Stripe one : described) {
            Stripe same =
                    stripes.stream()
                            .filter(stripe ->
                                    stripe.hasContentsOf(one)
                                            && stripe.extents().equals(one.extents()))
                            .findFirst()
                            .orElse(null);
            stripes.remove(same);
            stripes.add(same == null ? one : same.completedBy(one, Fragment::isMissing));
        }
        return stripes;
    }

    private void begin(Runnable done) {
        then = done;
        outstanding = 1;
    }

    private void ask(
            DeviceId device,
            LongFunction<FragmentMessage> request,
            Consumer<Optional<Blocks>> answer) {
        outstanding++;
        term.environment
                .fragments()
                .ask(
                        device,
                        request,
                        FragmentClient.BACKGROUND_NANOS,
                        term.group.shard(),
                        reply -> {
                            answer.accept(
                                    reply.status() == Status.DONE
                                            ? Optional.of(reply.blocks())
                                            : Optional.empty());
                            onAnswer();
                        });
    }

    private void onAnswer() {
        if (--outstanding == 0 && term.primary.isServing()) {
            then.run();
        }
    }

    private void describe(DeviceId device, long number, int count, Map<Long, Stripe> found) {
        if (count == 0) {
            areAllDescribed = false;
            return;
        }
        var range = new BlockRange(chunk.in(number), Fragment.BLOCKS_MAX, count);
        PgId home = term.group.fragmentHome();
        ask(
                device,
                id -> new FragmentMessage.Get(id, device, home, range, false),
                blocks -> {
                    Optional<StripeMap> map =
                            blocks.flatMap(each -> StripeMapCodec.decode(each.data()));
                    if (map.isPresent() && map.get().stripes().size() == 1) {
                        found.put(number, map.get().stripes().getFirst());
                    } else {
                        areAllDescribed = false;
                    }
                });
    }
}
