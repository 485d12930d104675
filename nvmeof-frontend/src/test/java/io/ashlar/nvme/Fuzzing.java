package io.ashlar.nvme;

import io.ashlar.testsupport.FuzzTarget;
import io.ashlar.testsupport.Fuzzer;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Run by {@code bin/test fuzz}; the name keeps it out of the unit tests. */
final class Fuzzing {
    static List<FuzzTarget> targets() {
        return List.of(
                new FuzzTarget(
                        "NVME_CONNECTION",
                        ConnectionFuzz.class,
                        ConnectionFuzz::fuzzerTestOneInput,
                        ConnectionFuzz::seeds));
    }

    @Test
    void noInputBreaksATarget() throws Exception {
        Fuzzer.run("io.ashlar.nvme", targets());
    }
}
