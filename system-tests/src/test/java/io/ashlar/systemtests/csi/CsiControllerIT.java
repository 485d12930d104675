package io.ashlar.systemtests.csi;

import static io.ashlar.systemtests.csi.Sidecars.MIB;
import static io.ashlar.systemtests.csi.Sidecars.assertFails;
import static io.ashlar.systemtests.csi.Sidecars.capability;
import static io.ashlar.systemtests.csi.Sidecars.claim;
import static io.ashlar.systemtests.csi.Sidecars.readWriteOnce;
import static io.ashlar.systemtests.csi.Sidecars.source;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ashlar.csi.v1.CapacityRange;
import io.ashlar.csi.v1.CreateVolumeRequest;
import io.ashlar.csi.v1.GetCapacityRequest;
import io.ashlar.csi.v1.ListSnapshotsRequest;
import io.ashlar.csi.v1.ListVolumesRequest;
import io.ashlar.csi.v1.Snapshot;
import io.ashlar.csi.v1.Volume;
import io.ashlar.csi.v1.VolumeCapability;
import io.ashlar.csi.v1.VolumeCapability.AccessMode.Mode;
import io.ashlar.csi.v1.VolumeContentSource;
import io.ashlar.systemtests.cluster.DevCluster;
import io.ashlar.systemtests.cluster.Program;
import io.ashlar.systemtests.nvme.NvmeError;
import io.grpc.Status.Code;
import io.grpc.StatusRuntimeException;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;

/**
 * The CSI controller service against a secure cluster. Two processes run, as during a change of the
 * sidecars' leader.
 */
@Tag("kubernetes")
final class CsiControllerIT {
    private static final VolumeCapability RWO = readWriteOnce("ext4");
    private static final String A = "node:a";
    private static final String B = "node:b";
    private static final int BLOCK_BYTES = 4096;

    @AutoClose private static Driver driver;
    private static Sidecars csi;
    private static Sidecars other;

    @BeforeAll
    static void start() throws Exception {
        driver = new Driver("csi-controller", new DevCluster.Site(List.of(), "127.0.54.", 1));
        csi = driver.start();
        other = driver.startController("other");
    }

    @Test
    void concurrentRepeatsHaveOneResult() throws Exception {
        String name = "Not a name: " + "x".repeat(116);
        Volume volume = sameFromAll(each -> each.create(claim(name, MIB + 1)));
        assertThat(volume.getCapacityBytes()).isEqualTo(MIB + BLOCK_BYTES);
        Snapshot snapshot = sameFromAll(each -> each.snapshot(volume, name));
        sameFromAll(each ->
                each.create(claim("restored", MIB).setVolumeContentSource(source(snapshot))));
        sameFromAll(
                each -> each.create(claim("cloned", MIB).setVolumeContentSource(source(volume))));
        long expanded = sameFromAll(each -> each.expand(volume, 8 * MIB));
        assertThat(expanded).isEqualTo(8 * MIB).isEqualTo(csi.expand(volume, MIB));
        sameFromAll(each -> each.publish(volume, A, RWO).get("lun"));
        sameFromAll(each -> {
            each.unpublish(volume, A);
            each.delete(volume);
            each.delete(snapshot);
            return true;
        });
        assertThatThrownBy(() -> driver.show(volume)).hasMessageContaining("404");
    }

    @Test
    void oneOfSeveralNodesGetsASingleNodeVolume() throws Exception {
        Volume volume = csi.create(claim("contended", MIB));
        var nodes = new AtomicInteger();
        List<Code> codes =
                concurrently(each -> {
                    try {
                        each.publish(volume, "node:n" + nodes.incrementAndGet(), RWO);
                        return Code.OK;
                    } catch (StatusRuntimeException e) {
                        return e.getStatus().getCode();
                    }
                });
        assertThat(codes)
                .containsOnlyOnce(Code.OK)
                .isSubsetOf(Code.OK, Code.FAILED_PRECONDITION, Code.ABORTED);
        assertThat(driver.show(volume).path("mappings")).hasSize(1);
    }

    @Test
    void lostNodeIsFencedBeforeItsVolumeMoves() throws Exception {
        Volume volume = csi.create(claim("moving", MIB));
        int namespace = namespace(volume);
        Map<String, String> context = csi.publish(volume, A, RWO);
        try (var lost = driver.connect(context, 2);
                var slow = driver.connect(context, 3)) {
            lost.write(namespace, 0, block(1));
            var delayed = slow.delayWrite(namespace, 0, block(2), BLOCK_BYTES / 2);
            assertFails(Code.FAILED_PRECONDITION, "exclusive", () -> csi.publish(volume, B, RWO));
            csi.unpublish(volume, A);
            try (var next = driver.connect(csi.publish(volume, B, RWO), 3)) {
                assertThat(next.read(namespace, 0, BLOCK_BYTES)).isEqualTo(block(1));
                next.write(namespace, 0, block(3));
                assertThat(delayed.deliver()).isNotZero();
                assertThatThrownBy(() -> lost.write(namespace, 0, block(4)))
                        .isInstanceOf(NvmeError.class);
                csi.unpublish(volume, A);
                assertThat(next.read(namespace, 0, BLOCK_BYTES)).isEqualTo(block(3));
            }
        }
    }

    @Test
    void copiesOutliveTheirSourcesAndAreNeverBlank() throws Exception {
        Volume original = csi.create(claim("original", 64 * MIB));
        long farBlock = 40 * MIB / 512;
        Map<String, String> context = csi.publish(original, A, RWO);
        assertThat(context).containsEntry("blank", "true");
        try (var host = driver.connect(context, 3)) {
            host.write(namespace(original), farBlock, block(7));
        }
        Snapshot snapshot = csi.snapshot(original, "kept");
        Volume clone = csi.create(claim("copy1", MIB).setVolumeContentSource(source(original)));
        csi.unpublish(original, A);
        csi.delete(original);
        assertThat(csi.snapshot(original, "kept")).isEqualTo(snapshot);
        var restore = claim("copy2", 128 * MIB).setVolumeContentSource(source(snapshot));
        Volume restored = csi.create(restore);
        csi.delete(snapshot);
        assertThat(csi.create(restore)).isEqualTo(restored);
        assertThat(clone.getCapacityBytes()).isEqualTo(64 * MIB);
        assertThat(restored.getCapacityBytes()).isEqualTo(128 * MIB);
        for (Volume copy : List.of(clone, restored)) {
            assertThat(csi.publish(copy, A, RWO)).containsEntry("blank", "false");
            try (var host = driver.connect(context, 3)) {
                assertThat(host.read(namespace(copy), farBlock, BLOCK_BYTES)).isEqualTo(block(7));
            }
        }
    }

    @Test
    void sharedVolumesGoToSeveralNodes() throws Exception {
        Volume volume = csi.create(claim("shared", MIB).putParameters("protocol", "iscsi"));
        for (Mode mode : List.of(Mode.MULTI_NODE_MULTI_WRITER, Mode.MULTI_NODE_READER_ONLY)) {
            csi.publish(volume, A, capability("block", mode));
            csi.publish(volume, B, capability("block", mode));
            assertThat(listVolumes().get(volume.getVolumeId())).containsExactlyInAnyOrder(A, B);
            assertThat(driver.show(volume).path("mappings"))
                    .allMatch(each ->
                            each.path("readOnly").asBoolean(false)
                                    == (mode == Mode.MULTI_NODE_READER_ONLY));
            csi.unpublish(volume, "");
            assertThat(driver.show(volume).path("mappings")).isEmpty();
        }
    }

    @Test
    void parametersAndAttributesReachTheVolume() throws Exception {
        long before = capacity();
        Volume volume =
                csi.create(
                        claim("tuned", MIB)
                                .putAllParameters(
                                        Map.of(
                                                "encrypted",
                                                "true",
                                                "logicalBlockBytes",
                                                "4096",
                                                "iops",
                                                "100",
                                                "csi.storage.k8s.io/pvc/name",
                                                "data"))
                                .putAttributes("iops", "200"));
        assertThat(capacity()).isEqualTo(before - MIB);
        driver.admin().send("PUT", "/volumes/k8s:tuned/name", Map.of("name", "k8s:renamed"));
        csi.modify(volume, Map.of("bandwidth", "2Mi"));
        JsonNode shown = driver.show(volume);
        assertThat(
                        Stream.of(
                                        "/encrypted",
                                        "/logicalBlockBytes",
                                        "/labels/pvc",
                                        "/qos/iops",
                                        "/qos/bytesPerSecond")
                                .map(field -> shown.at(field).asString()))
                .containsExactly("true", "4096", "data", "200", "2097152");
        Volume restored =
                csi.create(
                        claim("untuned", MIB)
                                .putParameters("encrypted", "true")
                                .setVolumeContentSource(source(csi.snapshot(volume, "encrypted"))));
        assertThat(driver.show(restored).hasNonNull("qos")).isFalse();
        csi.modify(volume, Map.of("bandwidth", "0", "iops", "0"));
        assertThat(driver.show(volume).hasNonNull("qos")).isFalse();
    }

    @Test
    void refusedCreationsLeaveNoVolume() {
        Volume plain = csi.create(claim("plain", 2 * MIB));
        VolumeContentSource snapshot = source(csi.snapshot(plain, "plain"));
        var before = listVolumes();
        assertRefused(Code.ALREADY_EXISTS, "size", claim("plain", 4 * MIB));
        assertRefused(
                Code.ALREADY_EXISTS,
                "source",
                claim("plain", MIB).setVolumeContentSource(snapshot));
        assertRefused(Code.RESOURCE_EXHAUSTED, "quota", claim("x", 2L << 40));
        assertRefused(
                Code.INVALID_ARGUMENT, "pool list", claim("x", MIB).putParameters("pool", "none"));
        assertRefused(Code.INVALID_ARGUMENT, "iops", claim("x", MIB).putAttributes("iops", "1"));
        assertRefused(
                Code.INVALID_ARGUMENT,
                "encrypted",
                claim("x", MIB)
                        .putParameters("encrypted", "true")
                        .setVolumeContentSource(snapshot));
        assertRefused(
                Code.OUT_OF_RANGE,
                "limit",
                claim("x", MIB)
                        .setCapacityRange(CapacityRange.newBuilder().setLimitBytes(MIB))
                        .setVolumeContentSource(snapshot));
        assertThat(listVolumes()).isEqualTo(before);
    }

    @Test
    void anExpansionPastTheQuotaIsFinal() {
        Volume volume = csi.create(claim("bounded", MIB));
        assertFails(Code.OUT_OF_RANGE, "quota", () -> csi.expand(volume, 2L << 40));
    }

    @Test
    void aDecimalRequestRestoresItsOwnSnapshot() {
        long request = 1_000_000_000;
        Volume volume = csi.create(claim("decimal", request));
        Snapshot snapshot = csi.snapshot(volume, "decimal");
        assertThat(snapshot.getSizeBytes()).isEqualTo(request);
        Volume restored =
                csi.create(claim("decimal2", request).setVolumeContentSource(source(snapshot)));
        assertThat(restored.getCapacityBytes()).isEqualTo(volume.getCapacityBytes());
    }

    @Test
    void conflictsHaveTheSpecificationsCodes() throws Exception {
        Volume volume = csi.create(claim("busy", MIB));
        Volume idle = csi.create(claim("idle", MIB));
        String host = csi.publish(volume, "node:c", RWO).get("initiator");
        csi.snapshot(volume, "taken");
        assertFails(Code.FAILED_PRECONDITION, "map", () -> csi.delete(volume));
        assertFails(
                Code.ALREADY_EXISTS,
                "busy",
                () ->
                        csi.publish(
                                volume,
                                "node:c",
                                capability("ext4", Mode.SINGLE_NODE_READER_ONLY)));
        assertFails(Code.ALREADY_EXISTS, "busy", () -> csi.snapshot(idle, "taken"));
        assertFails(Code.NOT_FOUND, "no node", () -> csi.publish(idle, "node:../a", RWO));
        driver.admin().send("PUT", "/hosts/" + host + "/fence", null);
        assertFails(Code.FAILED_PRECONDITION, "unfence", () -> csi.publish(idle, "node:c", RWO));
    }

    @Test
    void volumeOutsideTheProjectDoesNotExist() throws Exception {
        Volume foreign =
                Volume.newBuilder()
                        .setVolumeId(
                                driver.admin().get("/volumes/demo").path("identity").asString())
                        .build();
        assertFails(Code.NOT_FOUND, "no volume", () -> csi.publish(foreign, A, RWO));
        assertFails(Code.NOT_FOUND, "no volume", () -> csi.snapshot(foreign, "foreign"));
        assertRefused(
                Code.NOT_FOUND,
                "no volume",
                claim("x", MIB).setVolumeContentSource(source(foreign)));
        csi.delete(foreign);
        assertThat(driver.show(foreign).path("name").asString()).isEqualTo("demo");
    }

    @Test
    void listingContinuesAfterADeletedItem() {
        Volume volume = csi.create(claim("listed", MIB));
        Snapshot first = csi.snapshot(volume, "first");
        Snapshot second = csi.snapshot(volume, "second");
        var request =
                ListSnapshotsRequest.newBuilder()
                        .setSourceVolumeId(volume.getVolumeId())
                        .setMaxEntries(1);
        var page = csi.stub().listSnapshots(request.build());
        assertThat(page.getEntries(0).getSnapshot()).isEqualTo(first);
        csi.delete(first);
        page = other.stub().listSnapshots(request.setStartingToken(page.getNextToken()).build());
        assertThat(page.getEntries(0).getSnapshot()).isEqualTo(second);
        assertThat(page.getNextToken()).isEmpty();
        assertFails(
                Code.ABORTED,
                "starting_token",
                () -> csi.stub().listSnapshots(request.setStartingToken("after=1&name=x").build()));
    }

    @Test
    void changedSecretAppliesAtOnceAndItsErrorsNameTheRemedy() throws Exception {
        assertRefusedWith("token", "wrong", Code.UNAUTHENTICATED, "operator token");
        assertRefusedWith(
                "token", driver.createToken("viewer"), Code.PERMISSION_DENIED, "operator token");
        assertRefusedWith(
                "token", driver.cluster().adminToken(), Code.FAILED_PRECONDITION, "--project");
        String otherCa =
                Program.run(
                                Driver.TIMEOUT,
                                "openssl",
                                "req",
                                "-x509",
                                "-newkey=ed25519",
                                "-noenc",
                                "-subj=/CN=other",
                                "-keyout=" + driver.directory().resolve("other.key"))
                        .orThrow()
                        .output();
        assertRefusedWith("ca.crt", otherCa, Code.FAILED_PRECONDITION, "trusted certificate");
        csi.delete(csi.create(claim("x", MIB)));
    }

    @Test
    @Order(Integer.MAX_VALUE)
    void worksWithOneNodeDownAndIsUnavailableWithTwo() throws Exception {
        Volume volume = csi.create(claim("survivor", MIB));
        csi.publish(volume, A, RWO);
        if (driver.show(volume).path("owner").asInt() != 1) {
            driver.admin().post("/volumes/k8s:survivor/move", Map.of("node", 1));
        }
        driver.cluster().kill(1);
        csi.unpublish(volume, A);
        assertThat(csi.publish(volume, B, RWO).get("portals").split(",")).hasSize(3);
        assertThat(csi.expand(volume, 2 * MIB)).isEqualTo(2 * MIB);
        csi.delete(
                other.create(
                        claim("late", MIB)
                                .setVolumeContentSource(source(csi.snapshot(volume, "late")))));
        driver.cluster().kill(2);
        assertFails(Code.UNAVAILABLE, "ashlar status", () -> csi.unpublish(volume, B));
    }

    private static void assertRefused(
            Code code, String message, CreateVolumeRequest.Builder request) {
        assertFails(code, message, () -> csi.create(request));
    }

    private static void assertRefusedWith(String name, String contents, Code code, String message)
            throws IOException {
        Path file = driver.directory().resolve(name);
        String original = Files.readString(file);
        Files.writeString(file, contents);
        try {
            assertRefused(code, message, claim("x", MIB));
        } finally {
            Files.writeString(file, original);
        }
    }

    /** The nodes of each volume, read in small pages. */
    private static Map<String, List<String>> listVolumes() {
        Map<String, List<String>> nodes = new HashMap<>();
        var request = ListVolumesRequest.newBuilder().setMaxEntries(2);
        do {
            var page = csi.stub().listVolumes(request.build());
            page.getEntriesList()
                    .forEach(each ->
                            nodes.put(
                                    each.getVolume().getVolumeId(),
                                    each.getStatus().getPublishedNodeIdsList()));
            request.setStartingToken(page.getNextToken());
        } while (!request.getStartingToken().isEmpty());
        return nodes;
    }

    private static long capacity() {
        return csi.stub()
                .getCapacity(GetCapacityRequest.getDefaultInstance())
                .getAvailableCapacity();
    }

    private static <T> T sameFromAll(Function<Sidecars, T> call) throws Exception {
        List<T> results = concurrently(each -> repeatedIfAborted(() -> call.apply(each)));
        assertThat(Set.copyOf(results)).hasSize(1);
        return results.getFirst();
    }

    /** A call that waits long for another is aborted, which a slow machine can cause. */
    private static <T> T repeatedIfAborted(Supplier<T> call) {
        for (int attempt = 1; ; attempt++) {
            try {
                return call.get();
            } catch (StatusRuntimeException e) {
                if (e.getStatus().getCode() != Code.ABORTED || attempt == 10) {
                    throw e;
                }
            }
        }
    }

    private static <T> List<T> concurrently(Function<Sidecars, T> call) throws Exception {
        try (ExecutorService threads = Executors.newCachedThreadPool()) {
            List<T> results = new ArrayList<>();
            for (Future<T> result :
                    Stream.of(csi, other, csi, other)
                            .map(each -> threads.submit(() -> call.apply(each)))
                            .toList()) {
                results.add(result.get());
            }
            return results;
        }
    }

    private static int namespace(Volume volume) throws Exception {
        return driver.show(volume).path("id").asInt();
    }

    private static byte[] block(int value) {
        return Character.toString(value).repeat(BLOCK_BYTES).getBytes(StandardCharsets.US_ASCII);
    }
}
