package io.ashlar.systemtests.released;

import io.ashlar.systemtests.cluster.DevCluster;
import io.ashlar.systemtests.cluster.NodeApi;
import io.ashlar.systemtests.iscsi.ScsiCommand;
import io.ashlar.systemtests.iscsi.SessionOptions;
import io.ashlar.systemtests.multipath.MultipathClient;
import io.ashlar.systemtests.multipath.MultipathOptions;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.SortedMap;
import java.util.TreeMap;
import tools.jackson.databind.JsonNode;

/**
 * A release's development cluster, with a model of each image. Every operation that changes an
 * image is applied to both, so the expected digests depend on no build of the product.
 */
final class ModelledCluster {
    static final long VOLUME_BYTES = 32 << 20;

    private static final int WRITE_BYTES_MAX = 128 << 10;
    private static final MultipathOptions TIMEOUTS =
            MultipathOptions.DEFAULT.withCommand(Duration.ofSeconds(30));
    private static final int PERSISTENT_RESERVE_OUT = 0x5F;
    private static final int REGISTER = 0;
    private static final int RESERVE = 1;
    private static final int WRITE_EXCLUSIVE_REGISTRANTS_ONLY = 5;

    private final DevCluster.Site site;
    private final DevCluster cluster;
    private final NodeApi api;
    private final Random random = new Random(1);

    /** By VOLUME or VOLUME@SNAPSHOT. */
    private final SortedMap<String, ImageModel> images = new TreeMap<>();

    /**
     * @param program the release's source tree
     */
    ModelledCluster(Path program, Path directory, DevCluster.Site site) {
        this.site = site;
        this.cluster = new DevCluster(program, directory, site, 0, List.of(), Map.of());
        this.api = cluster.api(1);
    }

    /** {@link DevCluster#start} passes options that the first releases lack. */
    void start() throws IOException, InterruptedException {
        cluster.dev(
                "--detach",
                "--address=" + site.address(1),
                "--volume-size=" + (VOLUME_BYTES >> 20) + "MiB",
                "--timeout=300",
                // The nodes do little work, and start sooner without the optimizing compiler.
                "--jvm-option=-XX:TieredStopAtLevel=1");
        cluster.awaitHealthy();
    }

    DevCluster processes() {
        return cluster;
    }

    NodeApi api() {
        return api;
    }

    /**
     * A request that changes no image.
     *
     * @param body JSON with single quotes in place of double ones, or empty
     */
    JsonNode send(String method, String path, String body)
            throws IOException, InterruptedException {
        return api.change(method, "/v1/" + path, body.replace('\'', '"'));
    }

    /**
     * @param fields more of the request, in the notation of {@link #send}
     */
    void createVolume(String name, String... fields) throws IOException, InterruptedException {
        StringBuilder body =
                new StringBuilder("{'name': '%s', 'bytes': %d".formatted(name, VOLUME_BYTES));
        for (String field : fields) {
            body.append(", ").append(field);
        }
        send("POST", "volumes", body + "}");
        images.put(name, new ImageModel(VOLUME_BYTES));
    }

    void deleteVolume(String name, String query) throws IOException, InterruptedException {
        send("DELETE", "volumes/" + name + query, "");
        images.remove(name);
    }

    /**
     * @param fields more of the request, in the notation of {@link #send}
     */
    void snapshot(String name, List<String> volumes, String... fields)
            throws IOException, InterruptedException {
        StringBuilder body =
                new StringBuilder(
                        "{'name': '%s', 'volumes': ['%s']"
                                .formatted(name, String.join("', '", volumes)));
        for (String field : fields) {
            body.append(", ").append(field);
        }
        send("POST", "snapshots", body + "}");
        volumes.forEach(volume -> noteSnapshot(volume + "@" + name));
    }

    /** For a snapshot that has been taken since the last write to its volume. */
    void noteSnapshot(String snapshot) {
        images.put(snapshot, images.get(volumeOf(snapshot)).copy());
    }

    void deleteSnapshot(String snapshot) throws IOException, InterruptedException {
        send("DELETE", pathOf(snapshot), "");
        images.remove(snapshot);
    }

    /**
     * @param source a volume or a snapshot
     */
    void cloneImage(String source, String name, boolean isForAnyHost)
            throws IOException, InterruptedException {
        send(
                "POST",
                pathOf(source) + "/clone",
                "{'name': '%s', 'anyHost': %b}".formatted(name, isForAnyHost));
        images.put(name, images.get(source).copy());
    }

    /**
     * @param keep the name of the snapshot that keeps the volume's present contents
     */
    void rollBack(String snapshot, String keep) throws IOException, InterruptedException {
        send("POST", pathOf(snapshot) + "/rollback", "{'keep': '%s'}".formatted(keep));
        noteSnapshot(volumeOf(snapshot) + "@" + keep);
        images.put(volumeOf(snapshot), images.get(snapshot).copy());
    }

    /** Writes data that does not compress. */
    void write(String volume, long offset, int length) throws IOException, InterruptedException {
        byte[] data = new byte[length];
        random.nextBytes(data);
        write(volume, offset, data);
    }

    /** Writes single blocks of the first MiB, in turn. */
    void writeBlocks(String volume, int count) throws IOException, InterruptedException {
        try (MultipathClient host = attach(volume)) {
            for (int i = 0; i < count; i++) {
                byte[] data = new byte[4096];
                random.nextBytes(data);
                long offset = i % 256L * data.length;
                host.write(offset / host.blockBytes(), data);
                images.get(volume).write(offset, data);
            }
        }
    }

    /** Writes data of which a compressing pool stores about a quarter. */
    void writeCompressible(String volume, long offset, int length)
            throws IOException, InterruptedException {
        byte[] data = new byte[length];
        byte[] pattern = new byte[256];
        for (int at = 0; at < length; at += pattern.length) {
            if (at % (4 * pattern.length) == 0) {
                random.nextBytes(pattern);
            }
            System.arraycopy(pattern, 0, data, at, pattern.length);
        }
        write(volume, offset, data);
    }

    private void write(String volume, long offset, byte[] data)
            throws IOException, InterruptedException {
        try (MultipathClient host = attach(volume)) {
            for (int at = 0; at < data.length; at += WRITE_BYTES_MAX) {
                int end = Math.min(data.length, at + WRITE_BYTES_MAX);
                host.write((offset + at) / host.blockBytes(), Arrays.copyOfRange(data, at, end));
            }
            host.flush();
        }
        images.get(volume).write(offset, data);
    }

    /** Registers a key, and reserves the volume for registrants. */
    void reserve(String volume, long key) throws IOException, InterruptedException {
        try (MultipathClient host = attach(volume)) {
            host.execute(reserveOut(host.lun(), REGISTER, 0, 0, key));
            host.execute(reserveOut(host.lun(), RESERVE, WRITE_EXCLUSIVE_REGISTRANTS_ONLY, key, 0));
        }
    }

    private static ScsiCommand reserveOut(int lun, int action, int type, long key, long actionKey) {
        byte[] parameters = ByteBuffer.allocate(24).putLong(key).putLong(actionKey).array();
        ByteBuffer cdb = ByteBuffer.allocate(16);
        cdb.put((byte) PERSISTENT_RESERVE_OUT).put((byte) action).put((byte) type);
        return new ScsiCommand(lun, cdb.putInt(5, parameters.length).array(), parameters, 0);
    }

    /** The volume must be mapped to any host. Writes through the result bypass the model. */
    MultipathClient attach(String volume) throws IOException, InterruptedException {
        String target = api.status().path("target").asString();
        int lun = api.volume(volume).path("anyHostLun").asInt();
        return MultipathClient.open(
                List.of(SessionOptions.of(cluster.portal(1), target)), lun, TIMEOUTS);
    }

    /** The SHA-256 of every image. */
    SortedMap<String, String> digests() {
        SortedMap<String, String> digests = new TreeMap<>();
        images.forEach((name, image) -> digests.put(name, image.sha256()));
        return digests;
    }

    private static String volumeOf(String snapshot) {
        return snapshot.substring(0, snapshot.indexOf('@'));
    }

    private static String pathOf(String image) {
        return "volumes/" + image.replace("@", "/snapshots/");
    }
}
