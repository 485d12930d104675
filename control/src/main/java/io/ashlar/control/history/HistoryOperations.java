package io.ashlar.control.history;

import io.ashlar.api.Schemas;
import io.ashlar.common.NodeId;
import io.ashlar.common.VolumeId;
import io.ashlar.control.core.ControlAccess;
import io.ashlar.control.core.HistoryQuery;
import io.ashlar.control.core.LocalNode;
import io.ashlar.control.core.Lookup;
import io.ashlar.control.core.Peers;
import io.ashlar.control.core.ProjectContext;
import io.ashlar.control.core.Timestamps;
import io.ashlar.metadata.cluster.NodeRecord;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BiFunction;

/**
 * Reads the history. Any server may have been a voter, so all are asked, and each step comes from
 * the one that knows most of it. Needs no leader.
 */
public final class HistoryOperations {
    public static final int SKIP_MAX = 10_000;

    /**
     * The steps that a request wants.
     *
     * @param skip how many of the newest steps are left out
     */
    public record Range(int stepSeconds, int steps, int skip) {}

    private record Merged(HistoryQuery query, SortedMap<Long, Sums> steps, List<String> warnings) {
        String from() {
            return Timestamps.of(query.fromSeconds() * 1000);
        }

        String to() {
            return Timestamps.of(query.toSeconds() * 1000);
        }

        <T> List<T> points(BiFunction<String, Sums, T> point) {
            return steps.entrySet().stream()
                    .map(step -> point.apply(Timestamps.of(step.getKey() * 1000), step.getValue()))
                    .toList();
        }
    }

    private final ControlAccess control;
    private final LocalNode local;
    private final Peers peers;

    public HistoryOperations(ControlAccess control, LocalNode local, Peers peers) {
        this.control = control;
        this.local = local;
        this.peers = peers;
    }

    public Schemas.IoHistory cluster(Range range) {
        return io(HistoryQuery.Kind.CLUSTER, 0, range);
    }

    public Schemas.IoHistory pool(String name, Range range) {
        return io(HistoryQuery.Kind.POOL, Lookup.pool(control.newestKnown(), name).id(), range);
    }

    public Schemas.IoHistory volume(String name, Range range) {
        VolumeId id = Lookup.volume(control.newestKnown(), name).id();
        return io(HistoryQuery.Kind.VOLUME, id.value(), range);
    }

    public Schemas.CapacityHistory capacity(Range range) {
        Merged merged = read(HistoryQuery.Kind.CAPACITY, 0, range);
        return new Schemas.CapacityHistory(
                merged.from(),
                merged.to(),
                range.stepSeconds(),
                merged.points((time, sums) ->
                        new Schemas.CapacityPoint(
                                time,
                                (int) sums.minutes(),
                                (sums.get(Sums.USED_KIB) / sums.minutes()) << 10,
                                (sums.get(Sums.CAPACITY_KIB) / sums.minutes()) << 10)),
                merged.warnings());
    }

    private Schemas.IoHistory io(HistoryQuery.Kind kind, long id, Range range) {
        Merged merged = read(kind, id, range);
        return new Schemas.IoHistory(
                merged.from(),
                merged.to(),
                range.stepSeconds(),
                merged.points((time, sums) ->
                        new Schemas.IoPoint(
                                time,
                                (int) sums.minutes(),
                                rates(sums, Sums.READS),
                                rates(sums, Sums.WRITES))),
                merged.warnings());
    }

    private static Schemas.IoRates rates(Sums sums, int first) {
        double seconds = (double) sums.minutes() * HistoryQuery.MINUTE_SECONDS;
        double commands = sums.get(first + Sums.COMMANDS);
        return new Schemas.IoRates(
                Math.rint(1000 * commands / seconds) / 1000,
                Math.rint(1024.0 * sums.get(first + Sums.KIB) / seconds),
                commands == 0 ? null : Math.rint(sums.get(first + Sums.MICROS) / commands) / 1000);
    }

    private Merged read(HistoryQuery.Kind kind, long id, Range range) {
        int step = range.stepSeconds();
        long lastMinute = control.env().millis() / 1000 - HistoryQuery.MINUTE_SECONDS;
        long first = Math.floorDiv(lastMinute, step) + 1 - range.skip() - range.steps();
        var query = new HistoryQuery(kind, id, Math.max(0, first * step), step, range.steps());

        NodeId self = local.self().node();
        List<NodeRecord> others =
                control.newest().servers().stream().filter(n -> !n.id().equals(self)).toList();
        SortedMap<NodeId, Schemas.LocalHistory> answers =
                new TreeMap<>(peers.history(others, query));
        answers.put(self, local.history(query));

        SortedMap<Long, Sums> steps = new TreeMap<>();
        List<String> warnings = new ArrayList<>();
        answers.forEach((node, answer) -> {
            for (Schemas.HistorySums each : answer.steps()) {
                steps.merge(each.seconds(), new Sums(each.sums()), Sums::orFuller);
            }
            if (answer.problem() != null) {
                warnings.add("node " + node.value() + " " + answer.problem());
            }
        });
        List<String> silent =
                others.stream()
                        .filter(node -> !answers.containsKey(node.id()))
                        .map(node -> Integer.toString(node.id().value()))
                        .toList();
        if (!silent.isEmpty() && steps.size() < range.steps()) {
            warnings.add(
                    "points may be missing: no history came from %s %s"
                            .formatted(
                                    silent.size() == 1 ? "node" : "nodes",
                                    String.join(", ", silent)));
        }
        return new Merged(query, steps, ProjectContext.project().isEmpty() ? warnings : List.of());
    }
}
