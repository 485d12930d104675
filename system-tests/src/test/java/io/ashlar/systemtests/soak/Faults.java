package io.ashlar.systemtests.soak;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.systemtests.cluster.DevCluster;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;

/**
 * Injects one fault at a time, each kind in turn and in a seeded order. Node 1 of each cluster is
 * never restarted, since that would hide its leaks.
 */
final class Faults {
    /** Large enough for a server's garbage collector. */
    static final String SOURCE_HEAP = "2g";

    private static final Duration INTERVAL = Duration.ofMinutes(3);
    private static final Duration RECOVERY_MAX = Duration.ofMinutes(15);
    private static final Duration OUTAGE = Duration.ofSeconds(15);
    private static final Duration PAUSE = Duration.ofSeconds(6);

    private enum Kind {
        KILL,
        RESTART,
        PAUSE_LEADER,
        PAUSE_OWNER,
        KILL_AT_DESTINATION
    }

    private final DevCluster source;
    private final DevCluster destination;
    private final List<Administrator> admins;
    private final Random random;
    private final List<Kind> pending = new ArrayList<>();
    private Instant last = Instant.now();
    private int count;

    Faults(DevCluster source, DevCluster destination, long seed) {
        this.source = source;
        this.destination = destination;
        this.admins = List.of(new Administrator(source), new Administrator(destination));
        this.random = new Random(seed);
    }

    int count() {
        return count;
    }

    /** The warnings of both clusters. */
    List<String> conditions() throws IOException, InterruptedException {
        List<String> all = new ArrayList<>();
        for (Administrator admin : admins) {
            all.addAll(admin.conditions());
        }
        return all;
    }

    /** Returns when the fault has ended; the clusters then recover in the background. */
    void injectIfDue() throws IOException, InterruptedException {
        Duration since = Duration.between(last, Instant.now());
        if (since.compareTo(INTERVAL) < 0) {
            return;
        }
        List<String> conditions = conditions();
        if (!conditions.isEmpty()) {
            assertThat(since)
                    .as("time since the last fault, with %s", conditions)
                    .isLessThan(RECOVERY_MAX);
            return;
        }
        if (pending.isEmpty()) {
            pending.addAll(List.of(Kind.values()));
            Collections.shuffle(pending, random);
        }
        last = Instant.now();
        count++;
        inject(pending.removeLast(), 2 + random.nextInt(2));
    }

    private void inject(Kind kind, int node) throws IOException, InterruptedException {
        System.out.println(last + " fault " + kind);
        Administrator admin = admins.getFirst();
        switch (kind) {
            case KILL -> kill(source, node, "--heap", SOURCE_HEAP);
            case KILL_AT_DESTINATION -> kill(destination, node);
            case RESTART -> {
                source.stopNode(node);
                source.startNode(node, "--heap", SOURCE_HEAP);
            }
            case PAUSE_LEADER -> pause(admin.get("/v1/status").required("leader").asInt());
            case PAUSE_OWNER -> pause(admin.get("/v1/volumes/load").required("owner").asInt());
        }
    }

    private static void kill(DevCluster cluster, int node, String... startOptions)
            throws IOException, InterruptedException {
        cluster.killNode(node);
        Thread.sleep(OUTAGE);
        cluster.startNode(node, startOptions);
    }

    private void pause(int node) throws IOException, InterruptedException {
        source.pauseNode(node);
        try {
            Thread.sleep(PAUSE);
        } finally {
            source.resumeNode(node);
        }
    }
}
