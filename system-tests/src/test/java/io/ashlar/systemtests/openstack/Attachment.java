package io.ashlar.systemtests.openstack;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.systemtests.cluster.Program;
import io.ashlar.systemtests.nvme.NvmeController;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Arrays;
import java.util.Map;
import tools.jackson.databind.JsonNode;

/**
 * A Cinder attachment, whose data is reached only by its connection information: with QEMU's iSCSI
 * initiator, or with the tests' NVMe host. Data is a block that repeats one byte.
 *
 * @param host the connector that it was made with
 */
record Attachment(String id, Map<String, ?> host, JsonNode connection) {
    static final int BLOCK_BYTES = 4096;

    private static final int SECTOR_BYTES = 512;
    private static final Duration TIMEOUT = Duration.ofMinutes(2);

    private boolean isIscsi() {
        return connection.path("driver_volume_type").asString().equals("iscsi");
    }

    int paths() {
        return connection.path(isIscsi() ? "target_portals" : "portals").size();
    }

    /** Writes through the first path. */
    void write(long offset, int pattern) throws IOException, InterruptedException {
        if (isIscsi()) {
            qemuIo(0, "write", offset, pattern);
            return;
        }
        try (NvmeController controller = connect(0)) {
            write(controller, offset, pattern);
            controller.shutDown();
        }
    }

    void write(NvmeController controller, long offset, int pattern) throws IOException {
        controller.write(namespace(), offset / SECTOR_BYTES, block(pattern));
    }

    void assertHolds(long offset, int pattern) throws IOException, InterruptedException {
        assertHolds(0, offset, pattern);
    }

    /**
     * @throws IOException if the block cannot be read
     */
    void assertHolds(int path, long offset, int pattern) throws IOException, InterruptedException {
        if (isIscsi()) {
            qemuIo(path, "read", offset, pattern);
            return;
        }
        try (NvmeController controller = connect(path)) {
            assertHolds(controller, offset, pattern);
            controller.shutDown();
        }
    }

    void assertHolds(NvmeController controller, long offset, int pattern) throws IOException {
        assertThat(controller.read(namespace(), offset / SECTOR_BYTES, BLOCK_BYTES))
                .isEqualTo(block(pattern));
    }

    private void qemuIo(int path, String verb, long offset, int pattern)
            throws IOException, InterruptedException {
        String options =
                "driver=iscsi,transport=tcp,portal=%s,target=%s,lun=%d,initiator-name=%s"
                        .formatted(
                                connection.path("target_portals").path(path).asString(),
                                connection.path("target_iqns").path(path).asString(),
                                connection.path("target_luns").path(path).asInt(),
                                host.get("initiator"));
        if (connection.has("auth_method")) {
            options += ",password-secret=chap,user=" + connection.path("auth_username").asString();
        }
        Program.Result result =
                Program.run(
                        TIMEOUT,
                        "qemu-io",
                        "--object",
                        "secret,id=chap,data=" + connection.path("auth_password").asString("none"),
                        "--image-opts",
                        options,
                        "-c",
                        "%s -P %d %d %d".formatted(verb, pattern, offset, BLOCK_BYTES));
        assertThat(result.output()).doesNotContain("Pattern verification failed");
        if (result.exitCode() != 0) {
            throw new IOException(result.toString());
        }
    }

    NvmeController connect(int path) throws IOException {
        JsonNode portal = connection.path("portals").path(path);
        return new NvmeController(
                new InetSocketAddress(portal.path(0).asString(), portal.path(1).asInt()),
                connection.path("target_nqn").asString(),
                connection.path("host_nqn").asString());
    }

    private int namespace() {
        return connection.path("ns_id").asInt();
    }

    private static byte[] block(int pattern) {
        byte[] block = new byte[BLOCK_BYTES];
        Arrays.fill(block, (byte) pattern);
        return block;
    }
}
