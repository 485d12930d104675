package io.ashlar.control.health;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.api.Schemas;
import io.ashlar.common.NodeId;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/** Protects a slow command from being explained with the steps of another one. */
class CommandTracesTest {
    private static final long MILLI = 1_000_000;
    private static final long AGE = 5_000 * MILLI;

    private static Schemas.GroupStep group(long age, long millis, String request, int last) {
        return new Schemas.GroupStep(
                age,
                millis * MILLI,
                2 * MILLI,
                (millis - 3) * MILLI,
                request,
                new Schemas.LastReplica("1.0", last, null, null, null));
    }

    private static List<Schemas.SlowCommand> slowest(
            List<Schemas.OwnerStep> parts, Schemas.GroupStep... requests) {
        var commands =
                List.of(
                        new Schemas.IngressStep(
                                AGE,
                                100 * MILLI,
                                4 * MILLI,
                                "c",
                                "host",
                                1,
                                "write",
                                0,
                                4096,
                                null),
                        new Schemas.IngressStep(
                                20 * AGE,
                                900 * MILLI,
                                0,
                                "old",
                                "host",
                                1,
                                "write",
                                0,
                                4096,
                                null));
        var logs =
                new TreeMap<>(
                        Map.of(
                                new NodeId(1),
                                new Schemas.SlowSteps(commands, List.of(), List.of()),
                                new NodeId(2),
                                new Schemas.SlowSteps(List.of(), parts, List.of(requests))));
        return new CommandTraces(logs)
                .slowest(12 * AGE, 5, 1_000_000, id -> "db", replica -> replica);
    }

    @Test
    void theSlowestPartAndItsOwnRequestGiveTheStages() {
        var parts =
                List.of(
                        new Schemas.OwnerStep(AGE, 10 * MILLI, 9 * MILLI, "c", "fast"),
                        new Schemas.OwnerStep(AGE, 91 * MILLI, 85 * MILLI, "c", "r"),
                        new Schemas.OwnerStep(AGE, 95 * MILLI, 95 * MILLI, "other", "x"));
        var found =
                slowest(
                        parts,
                        group(AGE + 300 * MILLI, 78, "r", 3),
                        group(3 * AGE, 84, "r", 4),
                        group(AGE, 90, "r", 5),
                        group(AGE, 84, "x", 6),
                        group(0, 84, "r", 7));
        assertThat(found)
                .singleElement()
                .satisfies(command -> {
                    assertThat(command.stages())
                            .isEqualTo(new Schemas.Stages(4.0, 5.0, 6.0, 7.0, 1.0, 2.0, 75.0));
                    assertThat(command.lastReplica().node()).isEqualTo(3);
                    assertThat(command.owner()).isEqualTo(2);
                    assertThat(Instant.parse(command.began()).toEpochMilli()).isEqualTo(994_900);
                });
    }

    @Test
    void aMissingStepNamesNoReplica() {
        var command = slowest(List.of(), group(AGE, 80, "r", 3)).getFirst();
        assertThat(command.stages())
                .isEqualTo(new Schemas.Stages(4.0, 96.0, 0.0, 0.0, 0.0, 0.0, 0.0));
        assertThat(command.lastReplica()).isNull();
    }
}
