package io.ashlar.benchmarks.features;

import io.ashlar.benchmarks.tools.BenchmarkException;
import io.ashlar.benchmarks.tools.Workplace;
import java.time.Duration;

/**
 * Delays the TCP traffic of some ports on loopback, by routing it through two TAP interfaces. It
 * changes the routing rules, so the benchmark must have a network namespace of its own.
 */
final class DelayLine {
    private static final Duration LIMIT = Duration.ofSeconds(30);

    /** The rule for local addresses is moved behind those for the ports. */
    private static final String ROUTES =
            """
            number=$0 ports=$1
            for tap in out$number in$number; do
                ip link set $tap address 02:00:00:00:00:0$number mtu 9000 arp off txqueuelen 10000 up
            done
            for setting in route_localnet=1 accept_local=1 rp_filter=0; do
                echo ${setting#*=} | tee /proc/sys/net/ipv4/conf/*/${setting%=*}
            done
            ip route add 127.0.0.0/8 dev out$number src 127.0.0.1 table $number
            ip rule add priority $number iif lo ipproto tcp dport $ports lookup $number
            ip rule add priority $number iif lo ipproto tcp sport $ports lookup $number
            [ $number != 1 ] || { ip rule add priority 100 lookup local && ip rule delete priority 0; }
            """;

    private DelayLine() {}

    /**
     * @param number 1 for the first line, and so on
     * @param ports a port, or a range such as 10-12
     */
    static void start(Workplace place, int number, String ports, int roundTripMillis) {
        if (!place.run(LIMIT, "ip", "route", "show", "default").isBlank()) {
            throw new BenchmarkException(
                    "this network namespace has a default route; start it with 'bin/test bench features'");
        }
        place.startUntilReady(
                "delay-line-" + number,
                LIMIT,
                "sh",
                "-c",
                "sleep infinity | python3 \"$@\"",
                "sh",
                place.home().resolve("chaos-tests/delay_line.py"),
                "out" + number,
                "in" + number,
                roundTripMillis / 2.0);
        place.run(LIMIT, "sh", "-ec", ROUTES, number, ports);
    }
}
