package io.ashlar.systemtests.kernel;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.systemtests.cluster.DevCluster;
import io.ashlar.systemtests.guest.BusyFiles;
import io.ashlar.systemtests.guest.Initiators;
import io.ashlar.systemtests.guest.KernelLab;
import io.ashlar.systemtests.guest.WithLab;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import tools.jackson.databind.JsonNode;

/** Snapshots of a volume on which a Linux host has a file system in use, shown by clones. */
@ExtendWith(WithLab.class)
@Tag("kernel")
@Tag("needs.root")
final class SnapshotsOfAFileSystemIT {
    private static final String VOLUME = "files";
    private static final String CLONE = "clone-";
    private static final String HOST = "iqn.2001-04.org.example:snapshots";
    private static final String SESSION = "snapshots";
    private static final int SNAPSHOTS = 20;

    /** Every so many snapshots, the file system is frozen for one. */
    private static final int FROZEN_EACH = 5;

    /**
     * @param done the last file that was done before it was asked for
     */
    private record Snapshot(String name, boolean isFrozen, long done) {}

    private static KernelLab lab;
    private static DevCluster cluster;
    private static Initiators initiators;
    private static BusyFiles files;

    @BeforeAll
    static void start(KernelLab shared) throws Exception {
        lab = shared;
        cluster = lab.cluster();
        initiators = new Initiators(lab);
        change("POST", "/v1/volumes", "{\"name\": \"%s\", \"size\": \"64MiB\"}".formatted(VOLUME));
        change("POST", "/v1/hosts", "{\"name\": \"%s\"}".formatted(HOST));
        String unit = map(VOLUME);
        initiators.login(SESSION, HOST, 1);
        files = new BusyFiles(lab.guest(), unit);
    }

    @AfterAll
    static void stop() throws Exception {
        initiators.logout();
        // Clones first, since they rest on the volume; that goes with its snapshots.
        for (JsonNode volume : cluster.api(1).volumes()) {
            String name = volume.path("name").asString();
            if (name.startsWith(CLONE)) {
                change("DELETE", "/v1/volumes/" + name + "?now=true", "");
            }
        }
        change("DELETE", "/v1/volumes/" + VOLUME, "");
        change("DELETE", "/v1/trash/" + VOLUME, "");
    }

    @Test
    void eachIsOneMomentOfTheFileSystemWhileFilesAreWritten() throws Exception {
        // Protects what a host finds in a snapshot: all that it was told is on the disk, and
        // nothing without what came before.
        files.start();
        lab.say("a file system is in use");
        List<Snapshot> snapshots = new ArrayList<>();
        for (int i = 1; i <= SNAPSHOTS; i++) {
            snapshots.add(take(i));
        }
        long written = files.awaitMore(1);
        files.finish();
        lab.say("%d snapshots while %d files were written".formatted(SNAPSHOTS, written));

        List<String> units = new ArrayList<>();
        for (Snapshot snapshot : snapshots) {
            String path = "/v1/volumes/%s/snapshots/%s/clone".formatted(VOLUME, snapshot.name);
            String clone = CLONE + snapshot.name;
            change("POST", path, "{\"name\": \"%s\"}".formatted(clone));
            units.add(map(clone));
        }
        initiators.rescan(SESSION);
        assertThat(initiators.units(SESSION)).containsAll(units);
        lab.say("the host sees a clone of each");

        long replayed = journalsReplayed();
        for (int i = 0; i < SNAPSHOTS; i++) {
            Snapshot snapshot = snapshots.get(i);
            if (snapshot.isFrozen) {
                files.checkFrozenCopy(units.get(i), snapshot.name);
            } else {
                files.checkCopy(units.get(i), snapshot.done);
            }
        }
        lab.say("all are clean and have their files");
        assertThat(journalsReplayed() - replayed)
                .as("file systems that were in the middle of something")
                .isEqualTo(SNAPSHOTS - SNAPSHOTS / FROZEN_EACH);
        cluster.assertReplicasEqual();
    }

    /** Takes a snapshot, asking one node after the other. */
    private static Snapshot take(int number) throws IOException, InterruptedException {
        String name = "s" + number;
        boolean isFrozen = number % FROZEN_EACH == 0;
        String body = "{\"volumes\": [\"%s\"], \"name\": \"%s\"}".formatted(VOLUME, name);
        BusyFiles.Body take =
                () ->
                        cluster.api(number % DevCluster.NODES + 1)
                                .change("POST", "/v1/snapshots", body);
        long done = files.awaitMore(1);
        if (isFrozen) {
            files.whileFrozen(name, take);
        } else {
            take.run();
        }
        return new Snapshot(name, isFrozen, done);
    }

    /** Shows the host a volume; returns what {@link Initiators} call the unit. */
    private static String map(String volume) throws IOException, InterruptedException {
        String path = "/v1/hosts/%s/volumes/%s".formatted(HOST, volume);
        return SESSION + "-" + change("PUT", path, "{}").path("lun").asInt();
    }

    private static long journalsReplayed() throws IOException, InterruptedException {
        return lab.guest()
                .kernelLog()
                .lines()
                .filter(line -> line.endsWith("recovery complete"))
                .count();
    }

    private static JsonNode change(String method, String path, String body)
            throws IOException, InterruptedException {
        return cluster.api(1).change(method, path, body);
    }
}
