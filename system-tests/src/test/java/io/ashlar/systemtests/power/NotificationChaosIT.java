package io.ashlar.systemtests.power;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import io.ashlar.systemtests.cluster.DevCluster;
import io.ashlar.systemtests.cluster.Waiting;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/**
 * Faults of a minute, in random order, with a webhook and a heartbeat. Each is reported once and
 * resolved once. {@code -Dashlar.faults=PAUSE,POWER_CUT} selects some.
 */
@Tag("needs.root")
@Tag("faults")
@Isolated // beside a loaded cluster, its nodes take more than two minutes to restart
final class NotificationChaosIT {
    private static final Path DIRECTORY =
            Path.of(System.getProperty("ashlar.target"), "notification-chaos", "cluster")
                    .toAbsolutePath()
                    .normalize();
    private static final Duration FAULT = Duration.ofMinutes(1);
    private static final Duration TIMEOUT = Duration.ofMinutes(6);

    private enum Fault {
        PAUSE("NODE_DOWN"),
        KILL_MAJORITY("NO_QUORUM"),
        POWER_CUT("NO_QUORUM"),
        /** One node starts alone, and loses power again after its message. */
        POWER_CUT_WITH_ONE_BACK_FIRST("NO_QUORUM");

        private final String code;

        Fault(String code) {
            this.code = code;
        }
    }

    private final long seed = Long.getLong("ashlar.seed", ThreadLocalRandom.current().nextLong());
    private final SplittableRandom random = new SplittableRandom(seed);
    private final List<JsonNode> messages = new CopyOnWriteArrayList<>();
    private final AtomicInteger heartbeats = new AtomicInteger();

    @Test
    void eachFaultOfAMinuteIsReportedOnceAndResolvedOnce() throws Exception {
        System.out.println("faults with -Dashlar.seed=" + seed);
        HttpServer server = server();
        try (Rack rack = new Rack(DIRECTORY, 12L << 30, "discard")) {
            rack.start();
            var cluster =
                    new DevCluster(
                            Path.of(System.getProperty("ashlar.home")),
                            DIRECTORY,
                            rack.site(),
                            Integer.getInteger("ashlar.portOffset", 0) + 300,
                            List.of(),
                            Map.of());
            try (cluster) {
                cluster.start();
                String url = "http://127.0.0.1:" + server.getAddress().getPort();
                cluster.ashlar(1, "notify", "set", "ops", url + "/messages").orThrow();
                cluster.ashlar(1, "notify", "set", "watchdog", url + "/heartbeat", "--heartbeat")
                        .orThrow();
                Waiting.until(
                        "every node has stored the channels",
                        TIMEOUT,
                        this::haveAllStoredTheChannels);
                for (Fault fault : faults()) {
                    check(fault, cluster, rack);
                }
            } catch (Exception | AssertionError failure) {
                System.out.println(cluster.logTails());
                throw failure;
            }
        } finally {
            server.stop(0);
        }
    }

    private HttpServer server() throws IOException {
        HttpServer server =
                HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.createContext(
                "/",
                exchange -> {
                    try (exchange) {
                        if (exchange.getRequestURI().getPath().equals("/heartbeat")) {
                            heartbeats.incrementAndGet();
                        } else {
                            JsonNode message =
                                    JsonMapper.shared().readTree(exchange.getRequestBody());
                            System.out.printf(
                                    "%tT %s %s%n",
                                    Instant.now().toEpochMilli(),
                                    message.path("summary").asString(),
                                    message.findValuesAsString("code"));
                            messages.add(message);
                        }
                        exchange.sendResponseHeaders(204, -1);
                    }
                });
        server.start();
        return server;
    }

    private boolean haveAllStoredTheChannels() throws IOException {
        for (int node = 1; node <= DevCluster.NODES; node++) {
            if (!Files.readString(DIRECTORY.resolve("node" + node + "/metadata/notifications"))
                    .contains("watchdog")) {
                return false;
            }
        }
        return true;
    }

    private List<Fault> faults() {
        String named = System.getProperty("ashlar.faults", "");
        List<Fault> faults =
                new ArrayList<>(
                        named.isEmpty()
                                ? List.of(Fault.values())
                                : Stream.of(named.split(",", -1)).map(Fault::valueOf).toList());
        Collections.shuffle(faults, random);
        return faults;
    }

    private void check(Fault fault, DevCluster cluster, Rack rack) throws Exception {
        int first = messages.size();
        int leader = cluster.api(1).get("/v1/status").path("leader").asInt();
        int other = 1 + (leader + random.nextInt(2)) % DevCluster.NODES;
        System.out.printf(
                "%tT %s; the leader is node %d%n", Instant.now().toEpochMilli(), fault, leader);
        switch (fault) {
            case PAUSE -> {
                cluster.pauseNode(other);
                Thread.sleep(FAULT);
                cluster.resumeNode(other);
            }
            case KILL_MAJORITY -> {
                cluster.killAtOnce(leader, other);
                Thread.sleep(FAULT);
                cluster.start();
            }
            case POWER_CUT -> {
                rack.cut(random);
                Thread.sleep(FAULT);
                rack.start();
                cluster.start();
            }
            case POWER_CUT_WITH_ONE_BACK_FIRST -> {
                rack.cut(random);
                int beats = heartbeats.get();
                rack.start();
                cluster.startNode(other);
                Waiting.until(
                        "a message from the lone node", TIMEOUT, () -> messages.size() > first);
                Waiting.until(
                        "its record",
                        TIMEOUT,
                        () ->
                                Files.readString(
                                                DIRECTORY.resolve(
                                                        "node" + other + "/metadata/notifications"))
                                        .contains("sentMillis"));
                Thread.sleep(Duration.ofSeconds(5));
                assertThat(heartbeats).hasValue(beats);
                rack.cut(random);
                rack.start();
                cluster.start();
            }
        }
        int beats = heartbeats.get();
        Waiting.until(
                "the end of " + fault,
                TIMEOUT,
                () -> codes(first, "resolved").contains(fault.code) && open().isEmpty(),
                messages::toString);
        Waiting.until("a heartbeat", TIMEOUT, () -> heartbeats.get() > beats);
        assertThat(messages.get(first).at("/raised/0/code").asString())
                .as("the cause")
                .isEqualTo(fault.code);
        assertThat(codes(first, "raised")).containsOnlyOnce(fault.code);
        assertThat(codes(first, "resolved")).containsOnlyOnce(fault.code);
        assertThat(messages.subList(first, messages.size()))
                .as("the messages about %s", fault)
                .hasSize(2);
        // A leader that fails before it has recorded a message leaves it to be repeated.
        Thread.sleep(Duration.ofSeconds(3));
    }

    private List<String> codes(int first, String part) {
        return messages.stream()
                .skip(first)
                .flatMap(message -> message.path(part).findValuesAsString("code").stream())
                .toList();
    }

    /** Also checks that "raised" and "resolved" alternate for each condition. */
    private Set<String> open() {
        Set<String> open = new HashSet<>();
        for (JsonNode message : messages) {
            message.path("raised")
                    .forEach(each -> assertThat(open.add(key(each))).as(key(each)).isTrue());
            message.path("resolved")
                    .forEach(each -> assertThat(open.remove(key(each))).as(key(each)).isTrue());
        }
        return open;
    }

    private static String key(JsonNode condition) {
        return condition.path("code").asString() + " " + condition.path("subject").asString();
    }
}
