package io.ashlar.systemtests.cluster;

import java.io.IOException;
import java.time.Duration;
import java.util.List;

/** The precondition of every test network outside loopback. */
public final class TestNetworks {
    private static final Duration TIMEOUT = Duration.ofSeconds(20);

    private TestNetworks() {}

    /**
     * With a default route, a test address would lead to another machine once its network is gone.
     */
    public static void requireNoDefaultRoute() throws IOException, InterruptedException {
        for (String family : List.of("-4", "-6")) {
            String routes =
                    Program.run(TIMEOUT, "ip", family, "route", "show", "table", "all", "default")
                            .orThrow()
                            .output();
            if (!routes.isBlank()) {
                throw new AssertionError(
                        "this JVM has a default route ("
                                + routes.strip()
                                + "); run the test as root with bin/test, or"
                                + " with system-tests/src/test/isolated/bin/java as its JVM");
            }
        }
    }
}
