package io.ashlar.systemtests.kernel;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ashlar.systemtests.cluster.Program;
import io.ashlar.systemtests.guest.Fabric;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Protects other machines from a client that outlives its test network. */
@Tag("needs.root")
@Tag("needs.iproute2")
final class IsolatedNetworkIT {
    @Test
    void anAddressIsUnreachableOnceItsNetworkIsGone() throws Exception {
        InetAddress address;
        try (Fabric fabric = new Fabric()) {
            address = fabric.testAddress();
        }

        // The lookup sends nothing, so it comes first.
        Program.Result route =
                Program.run(Duration.ofSeconds(20), "ip", "route", "get", address.getHostAddress());
        assertThat(route.exitCode())
                .as("the route of a child process: " + route.output())
                .isNotZero();
        try (Socket socket = new Socket()) {
            assertThatThrownBy(() -> socket.connect(new InetSocketAddress(address, 7480), 1_000))
                    .hasMessageContaining("unreachable");
        }
    }
}
