package io.ashlar.cli.text;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.api.Schemas;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Protects each stage's time from being shown in another stage's column. */
class SlowestTableTest {
    @Test
    void showsTheStagesInOrderAndTheLastReplica() {
        var command =
                new Schemas.SlowCommand(
                        "0",
                        "2026-12-29T12:00:00Z",
                        28.0,
                        "host",
                        "db",
                        "write",
                        0L,
                        4096L,
                        null,
                        1,
                        2,
                        new Schemas.Stages(1.0, 2.0, 3.0, 4.0, 5.0, 6.0, 7.0),
                        new Schemas.LastReplica("1.0", 3, null, null, null));
        assertThat(
                        SlowestTable.of(new Schemas.SlowCommands(List.of(command), List.of(4)))
                                .replaceAll(" +", " "))
                .contains(
                        "db host write 4 KiB 28.0 1.0 2.0 3.0 4.0 5.0 6.0 7.0 node 3, catching up",
                        "nodes [4]");
    }
}
