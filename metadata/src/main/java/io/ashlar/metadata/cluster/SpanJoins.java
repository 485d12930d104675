package io.ashlar.metadata.cluster;

import io.ashlar.common.ChunkId;
import io.ashlar.common.LayerSpan;
import io.ashlar.common.VolumeId;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;

/**
 * Joins adjacent spans of one volume (docs/dev/protocol.md, "Joined spans"). Two spans read the
 * same as one if the layers between them are empty, and the lower one has no data beyond its end.
 *
 * <p>A <em>vacancy</em> is a {@link LayerSpan} whose layers have no data from its end on. One that
 * ends at block 0 of chunk 0 is entirely empty.
 */
public final class SpanJoins {
    /** Vacancies in one command. */
    public static final int VACANCIES_MAX = 1024;

    private final VolumeId volume;

    /** By first layer. */
    private final NavigableMap<Long, LayerSpan> vacancies = new TreeMap<>();

    public SpanJoins(VolumeId volume, Collection<LayerSpan> vacancies) {
        this.volume = volume;
        vacancies.forEach(vacancy -> this.vacancies.put(vacancy.first(), vacancy));
    }

    /**
     * Returns the empty layers that reclaim will leave and that allow a join. Spans with different
     * ends are not joined: a merge could then move blocks beyond the end of the lower one, where a
     * recovery from an earlier state would hide them.
     *
     * @param readers as from {@code ControlState.readersOf}
     */
    public static List<LayerSpan> expected(VolumeId volume, List<List<LayerSpan>> readers) {
        Set<List<LayerSpan>> pairs = new HashSet<>();
        Set<LayerSpan> spans = new HashSet<>();
        for (List<LayerSpan> reader : readers) {
            for (int i = 0; i < reader.size(); i++) {
                if (reader.get(i).volume().equals(volume)) {
                    spans.add(reader.get(i));
                    if (i > 0 && reader.get(i - 1).volume().equals(volume)) {
                        pairs.add(reader.subList(i - 1, i + 1));
                    }
                }
            }
        }
        if (pairs.isEmpty()) {
            return List.of();
        }
        SpanJoins all = new SpanJoins(volume, unreferenced(volume, spans));
        TreeMap<Long, LayerSpan> needed = new TreeMap<>();
        for (List<LayerSpan> pair : pairs) {
            if (all.canJoin(pair.getFirst(), pair.getLast())) {
                needed.putAll(
                        all.vacancies.subMap(pair.getLast().first(), pair.getFirst().first()));
            }
        }
        return needed.values().stream().limit(VACANCIES_MAX).toList();
    }

    /** The runs of layers that lie between the spans. */
    private static List<LayerSpan> unreferenced(VolumeId volume, Set<LayerSpan> spans) {
        List<LayerSpan> gaps = new ArrayList<>();
        long next = ChunkId.FIRST_LAYER;
        for (LayerSpan span :
                spans.stream().sorted(Comparator.comparingLong(LayerSpan::first)).toList()) {
            if (span.first() > next) {
                gaps.add(new LayerSpan(volume, next, span.first() - 1, 0, 0));
            }
            next = Math.max(next, span.last() + 1);
        }
        return gaps;
    }

    /** Returns a reader's spans, newest first, with all possible joins made. */
    public List<LayerSpan> apply(List<LayerSpan> reader) {
        List<LayerSpan> joined = new ArrayList<>();
        for (LayerSpan upper : reader.reversed()) {
            LayerSpan next = upper;
            if (!joined.isEmpty() && canJoin(upper, joined.getLast())) {
                long first = joined.removeLast().first();
                next = endingAs(new LayerSpan(volume, first, upper.last()), upper);
            }
            joined.add(next);
        }
        return List.copyOf(joined.reversed());
    }

    private boolean canJoin(LayerSpan upper, LayerSpan lower) {
        if (!upper.volume().equals(volume)
                || !lower.volume().equals(volume)
                || upper.first() <= lower.last()
                || endsBefore(upper, lower)) {
            return false;
        }
        LayerSpan nothing = new LayerSpan(volume, lower.first(), lower.last(), 0, 0);
        return isVacant(lower.last() + 1, upper.first() - 1, nothing)
                && (!endsBefore(lower, upper) || isVacant(lower.first(), lower.last(), lower));
    }

    /** Whether these layers have no data from the end of {@code limit} on. */
    private boolean isVacant(long first, long last, LayerSpan limit) {
        long layer = first;
        while (layer <= last) {
            Map.Entry<Long, LayerSpan> found = vacancies.floorEntry(layer);
            if (found == null
                    || found.getValue().last() < layer
                    || endsBefore(limit, found.getValue())) {
                return false;
            }
            if (found.getValue().last() >= last) {
                break;
            }
            layer = found.getValue().last() + 1;
        }
        return true;
    }

    private static boolean endsBefore(LayerSpan one, LayerSpan other) {
        return one.endChunk() < other.endChunk()
                || (one.endChunk() == other.endChunk() && one.endBlock() < other.endBlock());
    }

    private static LayerSpan endingAs(LayerSpan span, LayerSpan other) {
        return new LayerSpan(
                span.volume(), span.first(), span.last(), other.endChunk(), other.endBlock());
    }
}
