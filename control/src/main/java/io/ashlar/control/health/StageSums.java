package io.ashlar.control.health;

import io.ashlar.api.Schemas;
import io.ashlar.common.StageTimes;
import io.ashlar.common.StageTimes.Span;
import io.ashlar.common.VolumeId;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Sums of {@link StageTimes} from one or more nodes. Each span is nested in the previous one, so
 * the difference of their means is the time spent in that stage.
 *
 * @param sums empty, or as many as {@link StageTimes#sample} returns
 */
record StageSums(List<Long> sums) {
    static final StageSums NONE = new StageSums(List.of());

    private static final double NANOS_PER_MILLI = 1e6;

    /** The difference between two samples from the same process. */
    static SortedMap<VolumeId, StageSums> between(
            Schemas.OwnerCounts then, Schemas.OwnerCounts now) {
        SortedMap<VolumeId, StageSums> added = new TreeMap<>();
        now.volumes().forEach(v -> added.put(new VolumeId(v.volume()), new StageSums(v.stages())));
        then.volumes()
                .forEach(v ->
                        added.computeIfPresent(
                                new VolumeId(v.volume()),
                                (_, sums) -> sums.combined(new StageSums(v.stages()), -1)));
        return added;
    }

    /** Adds two sets of sums, by volume. */
    static SortedMap<VolumeId, List<Long>> joined(
            SortedMap<VolumeId, List<Long>> some, SortedMap<VolumeId, List<Long>> others) {
        SortedMap<VolumeId, List<Long>> joined = new TreeMap<>(some);
        others.forEach((volume, sums) ->
                joined.merge(
                        volume,
                        sums,
                        (one, other) -> new StageSums(one).plus(new StageSums(other)).sums));
        return joined;
    }

    StageSums plus(StageSums other) {
        return combined(other, 1);
    }

    private StageSums combined(StageSums other, int sign) {
        int count = Math.max(sums.size(), other.sums.size());
        List<Long> combined = new ArrayList<>(count);
        for (int i = 0; i < count; i++) {
            combined.add(at(i) + sign * other.at(i));
        }
        return new StageSums(combined);
    }

    private long at(int index) {
        return index < sums.size() ? sums.get(index) : 0;
    }

    /** The latency breakdown of reads or of writes. */
    Schemas.Stages of(boolean isRead) {
        double ingress = millis(Span.INGRESS, isRead);
        double owner = millis(Span.OWNER, isRead);
        double asked = millis(Span.GROUP_ASKED, isRead);
        double group = millis(Span.GROUP, isRead);
        double device = millis(Span.DEVICE, isRead);
        double copies = millis(Span.COPIES, isRead);
        return new Schemas.Stages(
                rounded(millis(Span.HOST_DATA, isRead)),
                rounded(ingress - owner),
                rounded(owner - asked),
                rounded(asked - group),
                rounded(group - device - copies),
                rounded(device),
                rounded(copies));
    }

    /** The mean of a span. */
    private double millis(Span span, boolean isRead) {
        int index = span.ordinal() * StageTimes.SUMS_PER_SPAN + (isRead ? 0 : 2);
        long count = at(index);
        return count <= 0 ? 0 : at(index + 1) / NANOS_PER_MILLI / count;
    }

    /** Clamped to 0, because nodes are sampled at slightly different times. */
    private static double rounded(double millis) {
        return Math.round(Math.max(0, millis) * 1000) / 1000.0;
    }
}
