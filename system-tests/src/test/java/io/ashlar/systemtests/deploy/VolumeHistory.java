package io.ashlar.systemtests.deploy;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.systemtests.cluster.ImageDigest;
import io.ashlar.systemtests.cluster.NodeApi;
import io.ashlar.systemtests.iscsi.SessionOptions;
import io.ashlar.systemtests.multipath.MultipathClient;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;

/**
 * An encrypted volume that gains a snapshot and a clone in each round, and what all must contain.
 */
final class VolumeHistory {
    private static final String HOST = SessionOptions.INITIATOR_NAME + ":history";
    private static final String MAPPINGS = "/v1/hosts/" + HOST + "/volumes/";
    private static final String SNAPSHOTS = "/v1/volumes/history/snapshots/";
    private static final int BYTES = 8 << 20;
    private static final int PIECE_BYTES = 256 << 10;
    private static final int LUN = 10;

    private final InstalledCluster cluster;
    private final Credentials admin;
    private final SplittableRandom random = new SplittableRandom(1);
    private final byte[] contents = new byte[BYTES];
    private final Map<String, String> snapshotDigests = new TreeMap<>();
    private final Map<Integer, byte[]> contentsByLun = new TreeMap<>(Map.of(LUN, contents));
    private int rounds;

    VolumeHistory(InstalledCluster cluster, Credentials admin)
            throws IOException, InterruptedException {
        this.cluster = cluster;
        this.admin = admin;
        admin.change(
                1,
                "POST",
                "/v1/volumes",
                Map.of("name", "history", "bytes", BYTES, "encrypted", true));
        admin.change(1, "POST", "/v1/hosts", Map.of("name", HOST));
        map(1, "history", LUN);
    }

    /**
     * The deleted snapshots leave layers to merge and blocks to free.
     *
     * @param node receives the requests
     */
    void addRound(int node, int owner) throws Exception {
        String name = "round" + ++rounds;
        NodeApi api = admin.api(node);
        if (api.volume("history").path("owner").asInt() != owner) {
            api.move("history", owner);
        }
        for (String snapshot : List.of("merged", name)) {
            write(LUN, contents);
            admin.change(
                    node,
                    "POST",
                    "/v1/snapshots",
                    Map.of("volumes", List.of("history", "load"), "name", snapshot));
            api.change("DELETE", "/v1/volumes/load/snapshots/" + snapshot, "");
        }
        snapshotDigests.put(
                name,
                HexFormat.of().formatHex(MessageDigest.getInstance("SHA-256").digest(contents)));
        api.change("DELETE", SNAPSHOTS + "merged", "");

        write(LUN, contents.clone());
        // After the finalize, a view is assumed of every volume that was mapped.
        boolean hasViews = api.get("/v1/upgrade").at("/formats/version").asInt() >= 6;
        api.change("DELETE", MAPPINGS + "history" + (hasViews ? "?assumeDetached=true" : ""), "");
        admin.change(node, "POST", SNAPSHOTS + name + "/rollback", Map.of("keep", "discarded"));
        api.change("DELETE", SNAPSHOTS + "discarded", "");
        map(node, "history", LUN);

        int lun = LUN + rounds;
        admin.change(node, "POST", SNAPSHOTS + name + "/clone", Map.of("name", name));
        map(node, name, lun);
        contentsByLun.put(lun, contents.clone());
        write(lun, contentsByLun.get(lun));
        if (rounds % 2 == 0) {
            admin.change(node, "POST", "/v1/jobs", Map.of("kind", "FLATTEN", "volume", name));
        }
    }

    private void map(int node, String volume, int lun) throws IOException, InterruptedException {
        admin.change(node, "PUT", MAPPINGS + volume, Map.of("lun", lun));
        for (int other = 1; other <= 3; other++) {
            assertThat(admin.api(other).volume(volume).at("/mappings/0/lun").asInt())
                    .isEqualTo(lun);
        }
    }

    private void write(int lun, byte[] expected) throws IOException, InterruptedException {
        try (MultipathClient host = cluster.connect(HOST, lun)) {
            for (int i = 0; i < 8; i++) {
                byte[] piece = new byte[PIECE_BYTES];
                random.nextBytes(piece);
                int block = random.nextInt((BYTES - PIECE_BYTES) / host.blockBytes());
                host.write(block, piece);
                System.arraycopy(piece, 0, expected, block * host.blockBytes(), PIECE_BYTES);
            }
        }
    }

    /** Exports every snapshot, and reads the volume and every clone as a host. */
    void verify(int node) throws Exception {
        for (var snapshot : snapshotDigests.entrySet()) {
            assertThat(ImageDigest.of(admin.api(node), "history@" + snapshot.getKey()))
                    .as(snapshot.getKey())
                    .isEqualTo(snapshot.getValue());
        }
        for (var unit : contentsByLun.entrySet()) {
            ByteBuffer read = ByteBuffer.allocate(BYTES);
            try (MultipathClient host = cluster.connect(HOST, unit.getKey())) {
                while (read.hasRemaining()) {
                    read.put(
                            host.read(
                                    read.position() / host.blockBytes(),
                                    PIECE_BYTES / host.blockBytes()));
                }
            }
            assertThat(Arrays.mismatch(read.array(), unit.getValue()))
                    .as("first wrong byte of LUN %d", unit.getKey())
                    .isEqualTo(-1);
        }
    }
}
