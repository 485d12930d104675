package io.ashlar.control.history;

import io.ashlar.api.Schemas;
import io.ashlar.common.NodeId;
import io.ashlar.common.VolumeId;
import io.ashlar.control.core.ControlAccess;
import io.ashlar.control.core.ControlException;
import io.ashlar.control.core.HistoryQuery;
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
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Reads the history. Any server may have been a voter, so all are asked, and each step comes from
 * the server with the most complete data. Needs no leader.
 */
public record HistoryOperations(
        ControlAccess control,
        NodeId self,
        Function<HistoryQuery, Schemas.LocalHistory> history,
        Peers peers) {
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

    public Schemas.IoHistory cluster(int step, int steps, int skip) {
        return io(HistoryQuery.Kind.CLUSTER, 0, step, steps, skip);
    }

    public Schemas.IoHistory pool(String name, int step, int steps, int skip) {
        return io(
                HistoryQuery.Kind.POOL,
                Lookup.pool(control.newestKnown(), name).id(),
                step,
                steps,
                skip);
    }

    public Schemas.IoHistory volume(String name, int step, int steps, int skip) {
        VolumeId id = Lookup.volume(control.newestKnown(), name).id();
        return io(HistoryQuery.Kind.VOLUME, id.value(), step, steps, skip);
    }

    public Schemas.CapacityHistory capacity(int step, int steps, int skip) {
        Merged merged = read(HistoryQuery.Kind.CAPACITY, 0, step, steps, skip);
        return new Schemas.CapacityHistory(
                merged.from(),
                merged.to(),
                step,
                merged.points((time, sums) ->
                        new Schemas.CapacityPoint(
                                time,
                                (int) sums.minutes(),
                                (sums.get(Sums.USED_KIB) / sums.minutes()) << 10,
                                (sums.get(Sums.CAPACITY_KIB) / sums.minutes()) << 10)),
                merged.warnings());
    }

    /** What this node has recorded, for another node. */
    public Schemas.LocalHistory local(
            @Nullable String kind, long id, long from, int step, int steps) {
        var kinds = List.of(HistoryQuery.Kind.values());
        HistoryQuery.Kind known =
                kinds.stream()
                        .filter(each -> each.name().equals(kind))
                        .findFirst()
                        .orElseThrow(() ->
                                ControlException.invalid(
                                        "'kind' is missing or unknown", "give one of " + kinds));
        return history.apply(new HistoryQuery(known, id, from, step, steps));
    }

    private Schemas.IoHistory io(HistoryQuery.Kind kind, long id, int step, int steps, int skip) {
        Merged merged = read(kind, id, step, steps, skip);
        return new Schemas.IoHistory(
                merged.from(),
                merged.to(),
                step,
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

    /**
     * @param step in seconds
     * @param skip how many of the newest steps are left out
     */
    private Merged read(HistoryQuery.Kind kind, long id, int step, int steps, int skip) {
        long lastMinute = control.env().millis() / 1000 - HistoryQuery.MINUTE_SECONDS;
        long first = Math.floorDiv(lastMinute, step) + 1 - skip - steps;
        var query = new HistoryQuery(kind, id, Math.max(0, first * step), step, steps);

        List<NodeRecord> others = Peers.others(control.newest().servers(), self);
        SortedMap<NodeId, Schemas.LocalHistory> answers =
                new TreeMap<>(peers.history(others, query));
        answers.put(self, history.apply(query));

        SortedMap<Long, Sums> merged = new TreeMap<>();
        List<String> warnings = new ArrayList<>();
        answers.forEach((node, answer) -> {
            for (Schemas.HistorySums each : answer.steps()) {
                merged.merge(each.seconds(), new Sums(each.sums()), Sums::orFuller);
            }
            if (answer.problem() != null) {
                warnings.add("node " + node.value() + " " + answer.problem());
            }
        });
        List<String> silent = Peers.silent(others, answers).stream().map(String::valueOf).toList();
        if (!silent.isEmpty() && merged.size() < steps) {
            warnings.add(
                    "points may be missing: no history came from %s %s"
                            .formatted(
                                    silent.size() == 1 ? "node" : "nodes",
                                    String.join(", ", silent)));
        }
        return new Merged(query, merged, ProjectContext.project().isEmpty() ? warnings : List.of());
    }
}
