package io.ashlar.control.health;

import io.ashlar.api.Schemas;
import io.ashlar.common.NodeId;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.function.LongFunction;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Joins the steps that the nodes have logged into whole commands. Of a command's parts, the slowest
 * counts. A step that is in no log was fast on its node, and its time goes to the stage before it.
 */
final class CommandTraces {
    /** Nodes reply within a second, so their ages of one event differ by at most that. */
    private static final long AGE_ERROR_NANOS = TimeUnit.SECONDS.toNanos(1);

    private record On<T>(int node, T step) {}

    private final List<On<Schemas.IngressStep>> commands = new ArrayList<>();
    private final Map<String, On<Schemas.OwnerStep>> parts = new HashMap<>();
    private final Map<String, List<Schemas.GroupStep>> requests = new HashMap<>();

    CommandTraces(SortedMap<NodeId, Schemas.SlowSteps> logs) {
        logs.forEach((node, log) -> {
            log.ingress().forEach(step -> commands.add(new On<>(node.value(), step)));
            log.owner()
                    .forEach(step ->
                            parts.merge(
                                    step.command(),
                                    new On<>(node.value(), step),
                                    (one, other) ->
                                            one.step().nanos() >= other.step().nanos()
                                                    ? one
                                                    : other));
            log.group()
                    .forEach(step ->
                            requests.computeIfAbsent(step.request(), _ -> new ArrayList<>())
                                    .add(step));
        });
    }

    List<Schemas.SlowCommand> slowest(
            long withinNanos,
            int rows,
            long nowMillis,
            LongFunction<String> volumeName,
            UnaryOperator<Schemas.LastReplica> describe) {
        return commands.stream()
                .filter(command -> command.step().ageNanos() <= withinNanos)
                .sorted(Comparator.comparingLong(command -> -command.step().nanos()))
                .limit(rows)
                .map(command -> trace(command, nowMillis, volumeName, describe))
                .toList();
    }

    private Schemas.SlowCommand trace(
            On<Schemas.IngressStep> ingress,
            long nowMillis,
            LongFunction<String> volumeName,
            UnaryOperator<Schemas.LastReplica> describe) {
        Schemas.IngressStep command = ingress.step();
        On<Schemas.OwnerStep> part = parts.get(command.command());
        Schemas.GroupStep request = part == null ? null : requestOf(part.step());
        long owner = part == null ? 0 : part.step().nanos();
        long asked = part == null ? 0 : part.step().groupNanos();
        long group = request == null ? 0 : request.nanos();
        long device = request == null ? 0 : request.deviceNanos();
        long copies = request == null ? 0 : request.copiesNanos();
        var stages =
                new Schemas.Stages(
                        millis(command.hostDataNanos()),
                        millis(command.nanos() - command.hostDataNanos() - owner),
                        millis(owner - asked),
                        millis(asked - group),
                        millis(group - device - copies),
                        millis(device),
                        millis(copies));
        return new Schemas.SlowCommand(
                UUID.nameUUIDFromBytes(command.command().getBytes(StandardCharsets.UTF_8))
                        .toString()
                        .replace("-", ""),
                Instant.ofEpochMilli(
                                nowMillis
                                        - TimeUnit.NANOSECONDS.toMillis(
                                                command.ageNanos() + command.nanos()))
                        .toString(),
                millis(command.nanos()),
                command.host(),
                volumeName.apply(command.volume()),
                command.operation(),
                command.offset(),
                command.bytes(),
                command.error(),
                ingress.node(),
                part == null ? null : part.node(),
                stages,
                request == null ? null : describe.apply(request.last()));
    }

    /** The slowest request for the same block that fits into the part's wait for its group. */
    private Schemas.@Nullable GroupStep requestOf(Schemas.OwnerStep part) {
        return requests.getOrDefault(part.request(), List.of()).stream()
                .filter(request ->
                        request.nanos() <= part.groupNanos()
                                && request.ageNanos() >= part.ageNanos() - AGE_ERROR_NANOS
                                && request.ageNanos() + request.nanos()
                                        <= part.ageNanos() + part.groupNanos() + AGE_ERROR_NANOS)
                .max(Comparator.comparingLong(Schemas.GroupStep::nanos))
                .orElse(null);
    }

    private static double millis(long nanos) {
        return Math.round(Math.max(0, nanos) / 1e3) / 1e3;
    }
}
