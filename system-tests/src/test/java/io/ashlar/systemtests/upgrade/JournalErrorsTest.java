package io.ashlar.systemtests.upgrade;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class JournalErrorsTest {
    /** From a graceful shutdown of 0.3.0, shortened. */
    private static final String SHUTDOWN =
            """
            store1 ashlar[3517]: ERROR [grpc-17] RaftServer$Division: node1: Failed appendEntries*
            store1 ashlar[3517]: org.apache.ratis.protocol.exceptions.ServerNotReadyException: \
            node1 is not in [STARTING, RUNNING]: current state is CLOSING
            store1 systemd[1]: ashlar.service: Deactivated successfully.
            """;

    @Test
    void acceptsARaftRequestDuringTheShutdownOfAnOldRelease() {
        assertThat(errorsIn(SHUTDOWN)).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({
        "3517, 35170",
        "CLOSING, EXCEPTION",
        "ServerNotReadyException, RaftLogIOException",
        "RaftServer$Division, NodeAssembly",
        "Deactivated successfully, Scheduled restart job",
        "systemd[1]:, ashlar[3517]: ERROR"
    })
    void reportsEachMutant(String original, String replacement) {
        assertThat(errorsIn(SHUTDOWN.replace(original, replacement))).hasSize(1);
    }

    private static List<String> errorsIn(String journal) {
        JournalErrors errors = new JournalErrors();
        errors.addOldRelease(3517);
        return errors.in(journal.lines().toList());
    }
}
