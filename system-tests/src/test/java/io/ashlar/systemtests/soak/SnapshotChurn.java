package io.ashlar.systemtests.soak;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.systemtests.load.BlockTarget;
import io.ashlar.systemtests.multipath.MultipathClient;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;

/**
 * Writes to the volume "history", and takes a snapshot of it and of "load" in each round. Some
 * snapshots are locked, and some are cloned and verified when they expire. Not thread-safe.
 */
final class SnapshotChurn {
    static final long BYTES = 32 << 20;

    private static final List<String> VOLUMES = List.of("history", "load");
    private static final int WRITES = 8;
    private static final int KEPT = 48;
    private static final int CLONES_KEPT = 3;
    private static final int LOCK_EVERY = 10;
    private static final int CLONE_EVERY = 15;
    private static final Duration LOCK = Duration.ofMinutes(2);
    private static final Duration LOCK_OVERRUN_MAX = Duration.ofMinutes(10);

    private record Snapshot(int round, ModelVolume contents, Instant taken) {
        String name() {
            return "round-" + round;
        }

        String path(String volume) {
            return "/v1/volumes/" + volume + "/snapshots/" + name();
        }
    }

    private record Clone(Snapshot origin, ModelVolume contents) {
        String name() {
            return "clone-" + origin.round;
        }
    }

    private final Administrator admin;
    private final BlockTarget host;
    private final SplittableRandom random;
    private final ModelVolume contents;
    private final Deque<Snapshot> retained = new ArrayDeque<>();
    private final Deque<Snapshot> locked = new ArrayDeque<>();
    private final Deque<Clone> clones = new ArrayDeque<>();
    private int rounds;
    private int locksEnded;
    private int clonesVerified;

    SnapshotChurn(Administrator admin, BlockTarget host, SplittableRandom random)
            throws IOException, InterruptedException {
        this.admin = admin;
        this.host = host;
        this.random = random;
        contents = new ModelVolume(random.nextLong(), BYTES);
        contents.fill(host, 0, contents.pieces());
    }

    ModelVolume contents() {
        return contents;
    }

    void round() throws IOException, InterruptedException {
        for (int i = 0; i < WRITES; i++) {
            contents.overwrite(host, random);
            contents.verifyOne(host, random);
        }
        Snapshot snapshot = new Snapshot(++rounds, contents.copy(), Instant.now());
        admin.send(
                "POST",
                "/v1/snapshots",
                Map.of("volumes", VOLUMES, "name", snapshot.name(), "existOk", true));
        retained.addLast(snapshot);
        if (rounds % LOCK_EVERY == 1) {
            admin.send(
                    "PUT", snapshot.path("history") + "/lock", Map.of("seconds", LOCK.toSeconds()));
            assertThat(admin.delete(snapshot.path("history")))
                    .as("a locked snapshot was deleted")
                    .isFalse();
        }
        if (retained.size() > KEPT) {
            expire(retained.removeFirst());
        }
        deleteOldestLocked();
    }

    private void expire(Snapshot snapshot) throws IOException, InterruptedException {
        assertThat(admin.delete(snapshot.path("load"))).isTrue();
        if (snapshot.round % LOCK_EVERY == 1) {
            locked.addLast(snapshot);
        } else if (snapshot.round % CLONE_EVERY == 0) {
            addClone(snapshot);
        } else {
            assertThat(admin.delete(snapshot.path("history"))).isTrue();
        }
    }

    private void deleteOldestLocked() throws IOException, InterruptedException {
        Snapshot oldest = locked.peekFirst();
        if (oldest == null) {
            return;
        }
        boolean isDeleted = admin.delete(oldest.path("history"));
        Duration age = Duration.between(oldest.taken, Instant.now());
        if (isDeleted) {
            assertThat(age).as("age at which a lock ended").isGreaterThanOrEqualTo(LOCK);
            locked.removeFirst();
            locksEnded++;
        } else {
            assertThat(age).as("age of a lock").isLessThan(LOCK.plus(LOCK_OVERRUN_MAX));
        }
    }

    private void addClone(Snapshot origin) throws IOException, InterruptedException {
        Clone clone = new Clone(origin, origin.contents.copy());
        admin.send(
                "POST",
                origin.path("history") + "/clone",
                Map.of("name", clone.name(), "anyHost", true, "existOk", true));
        try (MultipathClient client = admin.attach(clone.name())) {
            for (int i = 0; i < WRITES; i++) {
                clone.contents.overwrite(client, random);
            }
        }
        clones.addLast(clone);
        if (clones.size() > CLONES_KEPT) {
            verifyAndDelete(clones.removeFirst());
        }
    }

    private void verifyAndDelete(Clone clone) throws IOException, InterruptedException {
        try (MultipathClient client = admin.attach(clone.name())) {
            clone.contents.verifyAll(client);
        }
        clonesVerified++;
        assertThat(admin.delete("/v1/volumes/" + clone.name() + "?now=true")).isTrue();
        assertThat(admin.delete(clone.origin.path("history"))).isTrue();
    }

    void assertAllHappened(int minutes) {
        System.out.printf(
                "%d rounds of snapshots, %d locks ended, %d clones verified%n",
                rounds, locksEnded, clonesVerified);
        assertThat(rounds).as("rounds").isGreaterThan(10 * minutes);
        assertThat(locksEnded).as("locks that ended").isGreaterThan(minutes / 2);
        assertThat(clonesVerified).as("verified clones").isGreaterThan(minutes / 4);
    }
}
