package io.ashlar.replication.group.coding;

import io.ashlar.common.ChunkId;
import io.ashlar.common.DeviceId;
import io.ashlar.metadata.cluster.ClusterCommand;
import io.ashlar.metadata.cluster.GroupDamage;
import io.ashlar.metadata.cluster.GroupDamage.Kind;
import io.ashlar.metadata.cluster.GroupDamage.MapLoss;
import io.ashlar.metadata.cluster.GroupDamage.Range;
import io.ashlar.metadata.cluster.PgConfig;
import io.ashlar.metadata.state.ControlState;
import io.ashlar.metadata.volumes.VolumeRecord;
import io.ashlar.replication.PgRules.Rule;
import io.ashlar.replication.coding.FragmentPlacement;
import io.ashlar.replication.group.blocks.StripeCheck;
import io.ashlar.replication.group.blocks.StripeMaps;
import io.ashlar.replication.group.jobs.Job;
import io.ashlar.replication.group.jobs.Pass;
import io.ashlar.replication.group.jobs.Source;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collections;
import java.util.Comparator;
import java.util.Deque;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Checks the chunks in which damage was found, keeps the group's record of what is left, and checks
 * those chunks again until it is gone (docs/dev/protocol.md, "Recorded damage"). Owned by the
 * group's shard.
 */
final class DamageWatch extends Job<DamageWatch.Checks> {
    private static final long SECOND = 1_000_000_000L;
    private static final long PAUSE_NANOS_MIN = 2 * SECOND;

    /** Damage other than loss may end when a node returns, or space is freed. */
    private static final long PAUSE_NANOS_MAX = 60 * SECOND;

    private static final long LOSS_PAUSE_NANOS = 86_400 * SECOND;

    /**
     * The ranges that all groups of a cluster record together, unless that leaves each under two.
     */
    private static final int CLUSTER_RANGES_MAX = 32_768;

    /** A chunk with damage. */
    private static final class Entry {
        List<Range> ranges = List.of();
        Optional<MapLoss> mapLoss = Optional.empty();
        BitSet lost = new BitSet();
        long checkedNanos;
        long pauseNanos;
    }

    private record Scrubbed(List<Range> ranges, boolean isPartial) {}

    private final CodingTerm term;
    private final Encoding encoding;
    private final NavigableMap<ChunkId, Entry> entries = new TreeMap<>();

    /** The chunks whose next check is due. */
    private final Deque<ChunkId> due = new ArrayDeque<>();

    /** The damage that earlier primaries have recorded, until a pass has checked it. */
    private GroupDamage inherited;

    private boolean isInheritedDue;

    /** Null if the entries have changed since it was computed. */
    private @Nullable GroupDamage summary;

    /** What the summary has of the scrubs' findings. */
    private Scrubbed differing = new Scrubbed(List.of(), false);

    private BiConsumer<ChunkId, BitSet> cleared = (_, _) -> {};
    private long reportNanos;
    private long plannedNanos;

    DamageWatch(CodingTerm term, Encoding encoding) {
        super(term);
        this.term = term;
        this.encoding = encoding;
        inherited = recorded().without(Kind.DIFFERING);
        reportNanos = nanos();
        plannedNanos = reportNanos;
        isInheritedDue = !inherited.equals(GroupDamage.NONE);
    }

    private boolean mayHaveInheritedDamage(ChunkId chunk) {
        return inherited.isPartial()
                || !inheritedIn(chunk).isEmpty()
                || inherited.maps().stream().anyMatch(map -> idOf(map).equals(chunk));
    }

    private GroupDamage recorded() {
        return group.view().damageOf(group.id());
    }

    private List<Range> inheritedIn(ChunkId chunk) {
        VolumeRecord volume = group.resident(chunk.volume());
        long blocks = volume == null ? 0 : volume.chunkBlocks();
        List<Range> inside = new ArrayList<>();
        for (Range range : inherited.ranges()) {
            long first = Math.max(range.first(), chunk.index() * blocks);
            long end = Math.min(range.end(), (chunk.index() + 1) * blocks);
            if (range.volume().equals(chunk.volume()) && first < end) {
                inside.add(
                        new Range(
                                range.kind(),
                                range.volume(),
                                first,
                                end,
                                Math.min(range.blocks(), end - first),
                                range.isCurrent(),
                                range.fragments()));
            }
        }
        return inside;
    }

    /** Whether the control state has all that was found. */
    boolean isRecorded() {
        return !environment.rules().has(Rule.DAMAGE_RECORDED) || recorded().equals(summary());
    }

    @Override
    public boolean isIdle(long nowNanos) {
        return !hasDue() && isRecorded();
    }

    /**
     * A device or a replica that returns may have what was lost. Any change may end other damage.
     */
    @Override
    public void onView(ControlState former) {
        ControlState view = group.view();
        PgConfig before = former.placementGroups().get(group.id());
        PgConfig now = view.placementGroups().get(group.id());
        boolean hasRecoveryEnded = former.recovery().isOpen() && !view.recovery().isOpen();
        if (entries.isEmpty()
                || before == null
                || now == null
                || (!hasRecoveryEnded
                        && before.equals(now)
                        && former.nodes().equals(view.nodes()))) {
            return;
        }
        boolean mayUndoLoss =
                hasRecoveryEnded
                        || now.members().size() > before.members().size()
                        || !devicesOf(former).containsAll(devicesOf(view));
        for (Entry entry : entries.values()) {
            if (mayUndoLoss || entry.pauseNanos != LOSS_PAUSE_NANOS) {
                entry.pauseNanos = PAUSE_NANOS_MIN;
            }
        }
    }

    private static Set<DeviceId> devicesOf(ControlState state) {
        return state.nodes().values().stream()
                .flatMap(node -> node.devices().stream())
                .collect(Collectors.toSet());
    }

    @Override
    public void onTick(long nowNanos) {
        if (!primary.isServing()) {
            return;
        }
        if (!isRecorded() && nowNanos - reportNanos >= 0) {
            // Less often for widespread damage, which changes with every chunk that is checked.
            reportNanos = nowNanos + Math.min(PAUSE_NANOS_MAX, SECOND / 4 * (1 + entries.size()));
            term.report(
                    new ClusterCommand.ReportDamage(group.id(), primary.primaryEpoch(), summary()));
        }
        if (due.isEmpty() && running() == null && nowNanos - plannedNanos >= SECOND / 2) {
            plannedNanos = nowNanos;
            for (ChunkId id : term.suspects.written()) {
                entries.getOrDefault(id, new Entry()).pauseNanos = PAUSE_NANOS_MIN;
            }
            term.suspects.written().clear();
            entries.forEach((id, entry) -> {
                if (nowNanos - entry.checkedNanos >= entry.pauseNanos) {
                    due.add(id);
                }
            });
        }
        wake();
    }

    private boolean hasDue() {
        return isInheritedDue || !due.isEmpty() || !term.suspects.reported().isEmpty();
    }

    @Override
    protected @Nullable Checks plan() {
        return hasDue() ? new Checks() : null;
    }

    /** A chunk that is known to be damaged is not checked at once, but its pause is shortened. */
    private @Nullable ChunkId nextSuspect() {
        while (!term.suspects.reported().isEmpty()) {
            ChunkId id = term.suspects.reported().removeFirst();
            Entry known = entries.get(id);
            if (known == null) {
                return id;
            }
            known.pauseNanos = PAUSE_NANOS_MIN;
        }
        return null;
    }

    final class Checks extends Pass<ChunkId> {
        Checks() {
            super(DamageWatch.this);
        }

        /** New suspects go first, since hosts' reads may wait for them. */
        @Override
        protected Source<ChunkId> items() {
            Source<ChunkId> planned =
                    isInheritedDue
                            ? chunks().where(DamageWatch.this::mayHaveInheritedDamage)
                            : then -> then.accept(due.poll());
            return planned.precededBy(DamageWatch.this::nextSuspect);
        }

        @Override
        protected void visit(ChunkId id, Step step) {
            run(id, true, _ -> step.done());
        }

        @Override
        protected void finish(Runnable done) {
            if (isInheritedDue) {
                isInheritedDue = false;
                inherited = GroupDamage.NONE;
                summary = null;
            }
            done.run();
        }
    }

    void check(ChunkId map, Consumer<StripeCheck> done) {
        examine(map, result -> done.accept(result.check()));
    }

    void onCleared(BiConsumer<ChunkId, BitSet> listener) {
        cleared = listener;
    }

    /** Verifies and repairs a chunk's stripes, and records what is left. */
    void examine(ChunkId id, Consumer<ChunkCheck.Result> done) {
        run(id, false, done);
    }

    private List<Range> formerRanges(ChunkId id) {
        Entry entry = entries.get(id);
        return entry != null ? entry.ranges : inheritedIn(id);
    }

    private ChunkCheck.Former former(ChunkId id) {
        Entry entry = entries.get(id);
        BitSet lost = lostBlocks(id, formerRanges(id));
        VolumeRecord volume = group.resident(id.volume());
        if (entry == null && inherited.isPartial() && volume != null) {
            lost.set(0, volume.chunkBlocks());
        }
        return new ChunkCheck.Former(
                lost,
                entry != null
                        ? entry.mapLoss
                        : inherited.maps().stream()
                                .filter(map -> idOf(map).equals(id))
                                .findFirst());
    }

    private static ChunkId idOf(MapLoss map) {
        return StripeMaps.idOf(map.volume(), map.index());
    }

    private void run(ChunkId id, boolean isRecheck, Consumer<ChunkCheck.Result> done) {
        boolean inspectsReplicas =
                isRecheck || entries.containsKey(id) || !inheritedIn(id).isEmpty();
        new ChunkCheck(
                        term,
                        encoding,
                        id,
                        inspectsReplicas,
                        former(id),
                        result -> {
                            if (inspectsReplicas
                                    && (!result.ranges().isEmpty()
                                            || result.mapLoss().isPresent())) {
                                term.suspects
                                        .reported()
                                        .remove(id); // The check's own reads have reported it.
                            }
                            if (inspectsReplicas || !entries.containsKey(id)) {
                                note(id, result, isRecheck);
                            } else {
                                term.suspects.add(id);
                            }
                            done.accept(result);
                        })
                .start();
    }

    private void note(ChunkId id, ChunkCheck.Result result, boolean isRecheck) {
        Entry entry = entries.getOrDefault(id, new Entry());
        List<Range> former = formerRanges(id);
        List<Range> ranges = new ArrayList<>(result.ranges());
        if (!result.isConclusive()) {
            // Fragments known to be missing on an unresponsive device still count as missing.
            former.stream()
                    .filter(range -> range.kind() == Kind.LOST || result.ranges().isEmpty())
                    .filter(range ->
                            result.ranges().stream().noneMatch(found -> found.covers(range)))
                    .forEach(ranges::add);
        }
        entry.ranges = GroupDamage.joined(ranges, GroupDamage.RANGES_MAX);
        entry.mapLoss = result.mapLoss();
        BitSet gone = entry.lost;
        entry.lost = lostBlocks(id, entry.ranges);
        gone.andNot(entry.lost);
        if (!gone.isEmpty()) {
            cleared.accept(id, gone);
        }
        // A write during this check may have replaced lost blocks. It is noticed only if the chunk
        // was known to be damaged, and only after a check that this watch has started.
        boolean hasSeenWrites =
                entries.containsKey(id) && (isRecheck || entry.pauseNanos == LOSS_PAUSE_NANOS);
        boolean isFinal =
                hasSeenWrites
                        && result.isConclusive()
                        && result.conforms()
                        && result.mapLoss().isEmpty()
                        && entry.ranges.stream().allMatch(range -> range.kind() == Kind.LOST);
        entry.checkedNanos = nanos();
        entry.pauseNanos =
                isFinal
                        ? LOSS_PAUSE_NANOS
                        : Math.clamp(2 * entry.pauseNanos, PAUSE_NANOS_MIN, PAUSE_NANOS_MAX);
        boolean isDamaged = !entry.ranges.isEmpty() || entry.mapLoss.isPresent();
        boolean wasDamaged = entries.containsKey(id) || !former.isEmpty();
        entries.compute(id, (_, _) -> isDamaged ? entry : null);
        term.suspects.setKnown(id, isDamaged);
        List<MapLoss> unchecked =
                inherited.maps().stream().filter(map -> !idOf(map).equals(id)).toList();
        if (isDamaged || wasDamaged || !unchecked.equals(inherited.maps())) {
            inherited = new GroupDamage(inherited.ranges(), inherited.isPartial(), unchecked);
            summary = null;
            group.markActive();
        }
        if (entry.ranges.isEmpty() && !former.isEmpty()) {
            encoding.request(id); // A remnant that is readable again is sparse.
        }
    }

    private BitSet lostBlocks(ChunkId id, List<Range> ranges) {
        VolumeRecord volume = group.resident(id.volume());
        BitSet lost = new BitSet();
        for (Range range : ranges) {
            if (volume != null && range.kind() == Kind.LOST) {
                long start = id.index() * (volume.chunkBlocks());
                lost.set((int) (range.first() - start), (int) (range.end() - start));
            }
        }
        return lost;
    }

    /** Each group prefers different volumes, so that together they list many. */
    private long rank(Range range) {
        return FragmentPlacement.mix(
                FragmentPlacement.mix(range.volume().value()) + group.id().index());
    }

    private GroupDamage summary() {
        List<Range> scrubbed =
                group.view().versions().isFormat6() ? repair.differences().ranges() : List.of();
        var found = new Scrubbed(scrubbed, repair.differences().isPartial() && !scrubbed.isEmpty());
        if (summary != null && found.equals(differing)) {
            return summary;
        }
        differing = found;
        List<Range> all = new ArrayList<>(inherited.ranges());
        all.addAll(scrubbed);
        entries.values().stream()
                .flatMap(entry -> entry.ranges.stream())
                .filter(range -> inherited.ranges().stream().noneMatch(old -> old.covers(range)))
                .forEach(all::add);
        int countMax =
                Math.clamp(
                        CLUSTER_RANGES_MAX / Math.max(1, group.view().placementGroups().size()),
                        2,
                        GroupDamage.RANGES_MAX);
        List<Range> joined = GroupDamage.joined(all, countMax);
        List<Range> kept = joined;
        if (joined.size() > countMax) {
            // The range with the most damaged fragments determines the guaranteed redundancy.
            // One differing range of a partial record protects the whole group.
            Range weakest = Collections.max(joined, Comparator.comparingInt(Range::fragments));
            kept =
                    Stream.concat(
                                    Stream.concat(Stream.of(weakest), scrubbed.stream().limit(1)),
                                    joined.stream()
                                            .sorted(
                                                    Comparator.comparing(Range::kind)
                                                            .thenComparingLong(this::rank)))
                            .distinct()
                            .limit(countMax)
                            .toList();
        }
        summary =
                new GroupDamage(
                        kept,
                        inherited.isPartial() || found.isPartial() || kept.size() < joined.size(),
                        Stream.concat(
                                        inherited.maps().stream(),
                                        entries.values().stream()
                                                .flatMap(entry -> entry.mapLoss.stream()))
                                .limit(countMax)
                                .toList());
        return summary;
    }
}
