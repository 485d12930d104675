package io.ashlar.systemtests.kernel;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.systemtests.cluster.DevCluster;
import io.ashlar.systemtests.cluster.NodeApi;
import io.ashlar.systemtests.cluster.Waiting;
import io.ashlar.systemtests.guest.Fabric;
import io.ashlar.systemtests.iscsi.IscsiSession;
import io.ashlar.systemtests.iscsi.ScsiCommand;
import io.ashlar.systemtests.iscsi.ScsiResult;
import io.ashlar.systemtests.iscsi.SessionLost;
import io.ashlar.systemtests.iscsi.SessionOptions;
import io.ashlar.systemtests.nvme.NvmeController;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * A host that has lost a volume, in any way, can neither read nor write it through a node that is
 * cut off from Raft and still sees the mapping.
 */
@Tag("failover")
@Tag("needs.root")
@Tag("needs.iproute2")
final class UnmapIT {
    private static final Path HOME = Path.of(System.getProperty("ashlar.home"));
    private static final Path DIRECTORY = Path.of(System.getProperty("ashlar.target"), "unmap");
    private static final Duration TIMEOUT = Duration.ofSeconds(30);
    private static final int RAFT_PORT = 7462;
    private static final int SECTOR_BYTES = 512;
    private static final byte[] OLD = filled('o');
    private static final byte[] NEXT = filled('n');
    private static final byte[] LATE = filled('l');

    private static Fabric fabric;
    private static DevCluster cluster;

    private enum Loss {
        UNMAP,
        UNMAP_FROM_GROUP,
        LEAVE_GROUP,
        UNMAP_ANY_HOST,
        TRASH,
        DELETE
    }

    /** A volume, and a host that is connected to the node that will be cut off. */
    private static final class Attachment implements AutoCloseable {
        final Loss loss;
        final String volume;
        final String iqn;
        final int namespace;
        final int lun;
        final IscsiSession session;
        final NvmeController controller;

        Attachment(Loss loss, String volume, NodeApi api, int node) throws Exception {
            this.loss = loss;
            this.volume = volume;
            iqn = SessionOptions.INITIATOR_NAME + ":" + volume;
            String nqn = "nqn.2026-11.io.ashlar:" + volume;
            String body = "{\"name\": \"%s\", \"size\": \"1MiB\"}".formatted(volume);
            namespace = api.change("POST", "/v1/volumes", body).path("id").asInt();
            api.change("POST", "/v1/hosts", named(iqn));
            api.change("PUT", "/v1/hosts/" + iqn + "/nqns/" + nqn, "");
            api.change("POST", "/v1/host-groups", named(volume));
            api.change("PUT", membership(), "");
            lun = api.change("PUT", mapping(), "{}").path("lun").asInt();
            cluster.api(node).volume(volume); // waits for that node's view
            SessionOptions options =
                    SessionOptions.of(cluster.portal(node), cluster.targetName())
                            .withInitiatorName(iqn);
            // Health is good again a moment before the node ends its last isolation.
            Waiting.until(
                    "node " + node + " accepts hosts",
                    TIMEOUT,
                    () -> {
                        IscsiSession.login(options).close();
                        return true;
                    });
            session = IscsiSession.login(options);
            controller = new NvmeController(cluster.nvmePort(node), subsystem(), nqn);
            controller.limitTries(2);
        }

        String membership() {
            return "/v1/host-groups/" + volume + "/hosts/" + iqn;
        }

        String mapping() {
            return switch (loss) {
                case UNMAP, TRASH, DELETE -> "/v1/hosts/" + iqn + "/volumes/" + volume;
                case UNMAP_FROM_GROUP, LEAVE_GROUP ->
                        "/v1/host-groups/" + volume + "/volumes/" + volume;
                case UNMAP_ANY_HOST -> "/v1/volumes/" + volume + "/any-host";
            };
        }

        String removal() {
            return switch (loss) {
                case UNMAP, UNMAP_FROM_GROUP, UNMAP_ANY_HOST -> mapping();
                case LEAVE_GROUP -> membership();
                case TRASH -> "/v1/volumes/" + volume;
                case DELETE -> "/v1/volumes/" + volume + "?now=true";
            };
        }

        /** The commands that succeed, of a read and a write over each protocol. */
        List<String> access(byte[] data) throws Exception {
            List<String> succeeded = new ArrayList<>();
            if (succeeds(ScsiCommand.write(lun, 0, data, SECTOR_BYTES))) {
                succeeded.add("SCSI write");
            }
            if (succeeds(ScsiCommand.read(lun, 0, 1, SECTOR_BYTES))) {
                succeeded.add("SCSI read");
            }
            try {
                controller.write(namespace, 0, data);
                succeeded.add("NVMe write");
            } catch (IOException e) {
                System.out.println(volume + ": NVMe write: " + e);
            }
            try {
                controller.read(namespace, 0, SECTOR_BYTES);
                succeeded.add("NVMe read");
            } catch (IOException e) {
                System.out.println(volume + ": NVMe read: " + e);
            }
            return succeeded;
        }

        private boolean succeeds(ScsiCommand command) throws Exception {
            ScsiResult result;
            try {
                do {
                    result = session.execute(command, TIMEOUT);
                } while (result.senseKey() == ScsiResult.UNIT_ATTENTION);
            } catch (SessionLost e) {
                System.out.println(volume + ": " + command + ": " + e);
                return false;
            }
            if (!result.isGood()) {
                System.out.println(volume + ": " + command + ": " + result);
            }
            return result.isGood();
        }

        @Override
        public void close() throws IOException {
            session.close();
            controller.close();
        }
    }

    @BeforeAll
    static void start() throws Exception {
        fabric = new Fabric();
        cluster = new DevCluster(HOME, DIRECTORY, fabric.nodes(), 0, List.of(), Map.of());
        cluster.destroy();
        cluster.start();
    }

    @AfterAll
    static void stop() throws Exception {
        try (Fabric closedLast = fabric) {
            cluster.keepLogs(DIRECTORY.resolveSibling("unmap-logs"));
            cluster.destroy();
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aNodeWithAStaleViewGivesNoAccess(boolean isOwner) throws Exception {
        // A deposed owner takes seconds to refuse a command, and the losses do not differ there.
        for (Loss loss : isOwner ? List.of(Loss.UNMAP, Loss.DELETE) : List.of(Loss.values())) {
            // One outage for each, because the stale node soon closes all its sessions.
            cluster.awaitHealthy();
            int leader = cluster.api(1).status().path("leader").asInt();
            int stale = leader % DevCluster.NODES + 1;
            NodeApi api = cluster.api(leader);
            String volume = (isOwner ? "owner" : "ingress") + loss.ordinal();
            try (Attachment attachment = new Attachment(loss, volume, api, stale)) {
                awaitOwner(isOwner ? stale : leader, volume);
                Waiting.until(
                        "access to " + volume, TIMEOUT, () -> attachment.access(OLD).size() == 4);
                try (AutoCloseable _ = fabric.block(stale, RAFT_PORT)) {
                    api.change("DELETE", attachment.removal(), "");
                    checkFenced(attachment, leader);
                }
            }
        }
    }

    /** The repeated outages make a node count as flapping, which refuses moves to it for a time. */
    private static void awaitOwner(int node, String volume) throws Exception {
        Waiting.until(
                "node " + node + " owns " + volume,
                Duration.ofMinutes(3),
                () -> {
                    cluster.own(node, volume);
                    return true;
                });
    }

    private static void checkFenced(Attachment former, int node) throws Exception {
        if (former.loss == Loss.TRASH || former.loss == Loss.DELETE) {
            assertThat(former.access(LATE)).as("after %s", former.loss).isEmpty();
            return;
        }
        String next = "nqn.2026-11.io.ashlar:next-" + former.volume;
        cluster.api(node).change("POST", "/v1/hosts", named(next));
        cluster.api(node).change("PUT", "/v1/hosts/" + next + "/volumes/" + former.volume, "{}");
        try (var controller = new NvmeController(cluster.nvmePort(node), subsystem(), next)) {
            assertThat(controller.read(former.namespace, 0, SECTOR_BYTES)).isEqualTo(OLD);
            controller.write(former.namespace, 0, NEXT);
            assertThat(former.access(LATE)).as("after %s", former.loss).isEmpty();
            assertThat(controller.read(former.namespace, 0, SECTOR_BYTES)).isEqualTo(NEXT);
        }
    }

    private static String subsystem() {
        return cluster.targetName().replaceFirst("^iqn", "nqn");
    }

    private static String named(String name) {
        return "{\"name\": \"%s\"}".formatted(name);
    }

    private static byte[] filled(char value) {
        byte[] data = new byte[SECTOR_BYTES];
        Arrays.fill(data, (byte) value);
        return data;
    }
}
