package io.ashlar.systemtests.snapshots;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.systemtests.cluster.DevCluster;
import io.ashlar.systemtests.cluster.NodeApi;
import io.ashlar.systemtests.cluster.Waiting;
import io.ashlar.systemtests.cluster.WithCluster;
import io.ashlar.systemtests.multipath.MultipathClient;
import io.ashlar.systemtests.multipath.MultipathOptions;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import tools.jackson.databind.JsonNode;

/**
 * Volumes, clones of them and of their clones are written, discarded, grown, rolled back and
 * deleted in any order, beside plain arrays that say what they must show. The simulation does the
 * same under faults ({@code CloneWorkload}); here the stores, the API and the sessions are real.
 */
@ExtendWith(WithCluster.class)
@Tag("volumes")
final class VolumeModelIT {
    private static final int STEPS = Integer.getInteger("model.steps", 250);
    private static final long SEED = Long.getLong("model.seed", 37);
    private static final int VOLUMES_MAX = 4;
    private static final int SNAPSHOTS_MAX = 4;
    private static final int SECTOR = 512;
    private static final int SECTORS = 8 << 20 >> 9;
    private static final int SECTORS_MAX = 4 * SECTORS;
    private static final int BLOCK_SECTORS = 8;
    private static final int RUN_MAX = 600;
    private static final int READ_MAX = 2048;
    private static final int WRITES_MEANWHILE = 5;

    /** By which part what is stored may differ from what is shown. */
    private static final double SPACE_GOAL = 0.05;

    private static final Duration SPACE_TIMEOUT = Duration.ofMinutes(2);

    /** A volume, and what each of its sectors holds: the number of the write that it is from. */
    private static final class Volume {
        final String name;
        final MultipathClient host;
        int[] sectors;

        /** Whether it shows something of below its newest layers, so that it can be flattened. */
        boolean isGraft;

        final TreeMap<String, int[]> snapshots = new TreeMap<>();

        Volume(String name, MultipathClient host, int[] sectors) {
            this.name = name;
            this.host = host;
            this.sectors = sectors;
        }
    }

    private final Random random = new Random(SEED);
    private final List<Volume> volumes = new ArrayList<>();
    private int writes;
    private int names;
    private boolean mayFlatten;

    /** Of the first volume here; others' are older. */
    private long firstId;

    @Test
    void everythingShowsWhatMemorySays(DevCluster cluster) throws Exception {
        // Protects who keeps a clone, or rolls back, and finds somebody else's data.
        System.out.printf("%d steps of seed %d%n", STEPS, SEED);
        TreeMap<String, Integer> done = new TreeMap<>();
        work(cluster, STEPS, done);
        cluster.assertReplicasEqual();
        deleteSome(cluster);
        checkSpace(cluster);
        // Copies that a volume gets of its own are not in the count of different blocks.
        mayFlatten = true;
        work(cluster, STEPS / 4, done);
        System.out.println(done);
        cluster.assertReplicasEqual();
        for (Volume volume : volumes) {
            volume.host.close();
        }
        deleteAll(cluster);
        checkSpace(cluster);
    }

    /** Takes so many steps, then reads everything. */
    private void work(DevCluster cluster, int steps, Map<String, Integer> done) throws Exception {
        for (int i = 0; i < steps; i++) {
            if (volumes.isEmpty()) {
                create(cluster);
            }
            done.merge(step(cluster, pick(volumes)), 1, Integer::sum);
        }
        for (Volume volume : volumes) {
            for (int at = 0; at < volume.sectors.length; at += READ_MAX) {
                check(volume, at, READ_MAX);
            }
        }
    }

    private String step(DevCluster cluster, Volume volume) throws Exception {
        NodeApi api = cluster.api(1 + random.nextInt(DevCluster.NODES));
        int choice = random.nextInt(100);
        if (mayFlatten && volume.isGraft && choice < 25) {
            flatten(api, volume);
            return "flattened";
        } else if (choice < 45) {
            write(volume);
            return "written";
        } else if (choice < 55) {
            discard(volume);
            return "discarded";
        } else if (choice < 75) {
            check(volume, random.nextInt(volume.sectors.length), 1 + random.nextInt(READ_MAX));
            return "read";
        } else if (choice < 83 && volume.snapshots.size() < SNAPSHOTS_MAX) {
            String name = name("s");
            api.change(
                    "POST",
                    "/v1/snapshots",
                    "{\"volumes\": [\"%s\"], \"name\": \"%s\"}".formatted(volume.name, name));
            volume.snapshots.put(name, volume.sectors.clone());
            return "snapshots";
        } else if (choice < 88 && isBetween(volume, 1, SNAPSHOTS_MAX)) {
            rollBack(api, volume);
            return "rolled back";
        } else if (choice < 93 && isBetween(volume, 1, SNAPSHOTS_MAX + 1)) {
            return clone(cluster, api, volume) ? "cloned" : "passed";
        } else if (choice < 95 && volume.sectors.length < SECTORS_MAX) {
            resize(api, volume, volume.sectors.length + SECTORS / 2, "");
            return "grown";
        } else if (choice < 96 && volume.sectors.length > SECTORS / 2) {
            String options = ", \"shrink\": true, \"discardData\": true";
            resize(api, volume, volume.sectors.length - SECTORS / 4, options);
            volume.isGraft = true;
            return "shrunk";
        } else if (choice < 98 && isBetween(volume, 1, SNAPSHOTS_MAX + 1)) {
            return deleteSnapshot(api, volume) ? "snapshots deleted" : "still needed";
        } else if (volumes.size() > 1 && volume.snapshots.isEmpty()) {
            api.change("DELETE", "/v1/volumes/" + volume.name + "?now=true", "");
            volume.host.close();
            volumes.remove(volume);
            return "deleted";
        }
        return "passed";
    }

    private static void resize(NodeApi api, Volume volume, int sectors, String options)
            throws Exception {
        api.change(
                "PATCH",
                "/v1/volumes/" + volume.name + "?assumeDetached=true",
                "{\"bytes\": %d%s}".formatted((long) sectors * SECTOR, options));
        volume.sectors = Arrays.copyOf(volume.sectors, sectors);
    }

    /** Hosts write to it meanwhile. */
    private void flatten(NodeApi api, Volume volume) throws Exception {
        String request = "{\"kind\": \"FLATTEN\", \"volume\": \"%s\"}".formatted(volume.name);
        long job = api.change("POST", "/v1/jobs", request).path("id").asLong();
        for (int i = 0; i < WRITES_MEANWHILE; i++) {
            write(volume);
        }
        Waiting.until(
                volume.name + " rests on nothing",
                SPACE_TIMEOUT,
                () -> api.job(job).path("state").asString().equals("DONE"));
        volume.isGraft = false;
    }

    private static boolean isBetween(Volume volume, int from, int to) {
        return volume.snapshots.size() >= from && volume.snapshots.size() < to;
    }

    private <T> T pick(List<T> of) {
        return of.get(random.nextInt(of.size()));
    }

    private String name(String kind) {
        return "model-" + kind + ++names;
    }

    // ---- contents

    private void write(Volume volume) throws IOException, InterruptedException {
        int from = random.nextInt(volume.sectors.length);
        int count = Math.min(volume.sectors.length - from, 1 + random.nextInt(RUN_MAX));
        int number = ++writes;
        ByteBuffer data = ByteBuffer.allocate(count * SECTOR);
        for (int i = 0; i < count; i++) {
            stamp(data, number, from + i);
        }
        volume.host.write(from, data.array());
        Arrays.fill(volume.sectors, from, from + count, number);
    }

    private static void stamp(ByteBuffer data, int number, int sector) {
        for (int i = 0; i < SECTOR; i += 2 * Integer.BYTES) {
            data.putInt(number).putInt(number == 0 ? 0 : sector);
        }
    }

    private void discard(Volume volume) throws IOException, InterruptedException {
        int from = random.nextInt(volume.sectors.length);
        int count = Math.min(volume.sectors.length - from, 1 + random.nextInt(4 * RUN_MAX));
        volume.host.discard(from, count);
        Arrays.fill(volume.sectors, from, from + count, 0);
    }

    private void check(Volume volume, int from, int wanted)
            throws IOException, InterruptedException {
        int count = Math.min(wanted, volume.sectors.length - from);
        ByteBuffer expected = ByteBuffer.allocate(count * SECTOR);
        for (int i = 0; i < count; i++) {
            stamp(expected, volume.sectors[from + i], from + i);
        }
        byte[] found = volume.host.read(from, count);
        int differs = Arrays.mismatch(found, expected.array());
        if (differs >= 0) {
            int sector = from + differs / SECTOR;
            ByteBuffer there = ByteBuffer.wrap(found, differs / SECTOR * SECTOR, SECTOR);
            throw new AssertionError(
                    "sector %d of %s is of write %d at sector %d, and not of %d"
                            .formatted(
                                    sector,
                                    volume.name,
                                    there.getInt(),
                                    there.getInt(),
                                    volume.sectors[sector]));
        }
    }

    // ---- layers

    private void create(DevCluster cluster) throws Exception {
        String name = name("v");
        int lun = cluster.volume(name, "8MiB");
        if (firstId == 0) {
            firstId = cluster.api(1).volume(name).path("id").asLong();
        }
        volumes.add(new Volume(name, host(cluster, name, lun), new int[SECTORS]));
    }

    private static MultipathClient host(DevCluster cluster, String name, int lun) throws Exception {
        return cluster.host(name, lun, MultipathOptions.DEFAULT, 1, 2, 3);
    }

    private void rollBack(NodeApi api, Volume volume) throws Exception {
        String to = pick(List.copyOf(volume.snapshots.keySet()));
        String keep = name("kept");
        api.change(
                "POST",
                path(volume, to) + "/rollback?assumeDetached=true",
                "{\"keep\": \"%s\"}".formatted(keep));
        int[] then = volume.snapshots.get(to);
        volume.snapshots.put(keep, volume.sectors);
        // As large as it was then, at least.
        volume.sectors = Arrays.copyOf(then, Math.max(then.length, volume.sectors.length));
        volume.isGraft = true;
    }

    private boolean clone(DevCluster cluster, NodeApi api, Volume volume) throws Exception {
        if (volumes.size() >= VOLUMES_MAX) {
            return false;
        }
        String of = pick(List.copyOf(volume.snapshots.keySet()));
        String name = name("v");
        JsonNode clone =
                api.change(
                        "POST",
                        path(volume, of) + "/clone",
                        "{\"name\": \"%s\", \"anyHost\": true}".formatted(name));
        Volume made =
                new Volume(
                        name,
                        host(cluster, name, clone.path("anyHostLun").asInt()),
                        volume.snapshots.get(of).clone());
        made.isGraft = true;
        volumes.add(made);
        return true;
    }

    /** Whether it could be: a clone may rest on it. */
    private boolean deleteSnapshot(NodeApi api, Volume volume) throws Exception {
        String name = pick(List.copyOf(volume.snapshots.keySet()));
        JsonNode clones = api.get(path(volume, name)).path("clones");
        if (!clones.isEmpty()) {
            return false;
        }
        api.change("DELETE", path(volume, name), "");
        volume.snapshots.remove(name);
        return true;
    }

    private static String path(Volume volume, String snapshot) {
        return "/v1/volumes/" + volume.name + "/snapshots/" + snapshot;
    }

    // ---- space

    /** Half of what can go. */
    private void deleteSome(DevCluster cluster) throws Exception {
        NodeApi api = cluster.api(1);
        for (Volume volume : List.copyOf(volumes)) {
            for (String name : List.copyOf(volume.snapshots.keySet())) {
                if (random.nextBoolean() && api.get(path(volume, name)).path("clones").isEmpty()) {
                    api.change("DELETE", path(volume, name), "");
                    volume.snapshots.remove(name);
                }
            }
        }
    }

    /**
     * What deleted snapshots and volumes alone showed is given back soon. Counted in blocks, since
     * files on the disk shrink only when they are compacted.
     */
    private void checkSpace(DevCluster cluster) throws Exception {
        long expected = blocksShown();
        long begun = System.nanoTime();
        long[] stored = {0};
        Waiting.until(
                "deleted blocks are given back",
                SPACE_TIMEOUT,
                () -> {
                    stored[0] = cluster.api(1).storedBlocks(firstId);
                    return Math.abs(stored[0] - expected) <= SPACE_GOAL * expected;
                },
                () -> "stored are " + stored[0] + " blocks, shown " + expected);
        System.out.printf(
                "%d blocks are stored, of %d that something shows, after %.1f s%n",
                stored[0], expected, (System.nanoTime() - begun) / 1e9);
    }

    /**
     * How many different blocks volumes and snapshots show. Those of two are the same one if they
     * are of the same writes, since no write has another's number.
     */
    private long blocksShown() {
        Set<List<Integer>> blocks = new HashSet<>();
        for (Volume volume : volumes) {
            addBlocks(volume.sectors, blocks);
            volume.snapshots.values().forEach(sectors -> addBlocks(sectors, blocks));
        }
        return blocks.size();
    }

    private static void addBlocks(int[] sectors, Set<List<Integer>> blocks) {
        for (int from = 0; from < sectors.length; from += BLOCK_SECTORS) {
            int[] block = Arrays.copyOfRange(sectors, from, from + BLOCK_SECTORS + 1);
            block[BLOCK_SECTORS] = from;
            if (Arrays.stream(block, 0, BLOCK_SECTORS).anyMatch(number -> number != 0)) {
                blocks.add(Arrays.stream(block).boxed().toList());
            }
        }
    }

    /** What others rest on goes after them. */
    private void deleteAll(DevCluster cluster) throws Exception {
        NodeApi api = cluster.api(1);
        while (!volumes.isEmpty()) {
            int before = remaining();
            for (Volume volume : List.copyOf(volumes)) {
                for (String name : List.copyOf(volume.snapshots.keySet())) {
                    if (api.get(path(volume, name)).path("clones").isEmpty()) {
                        api.change("DELETE", path(volume, name), "");
                        volume.snapshots.remove(name);
                    }
                }
                if (volume.snapshots.isEmpty()) {
                    api.change("DELETE", "/v1/volumes/" + volume.name + "?now=true", "");
                    volumes.remove(volume);
                }
            }
            assertThat(remaining()).as("volumes and snapshots left").isLessThan(before);
        }
    }

    private int remaining() {
        return volumes.size() + volumes.stream().mapToInt(v -> v.snapshots.size()).sum();
    }
}
