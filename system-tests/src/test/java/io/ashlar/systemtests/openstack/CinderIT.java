package io.ashlar.systemtests.openstack;

import static io.ashlar.systemtests.openstack.Cloud.ISCSI;
import static io.ashlar.systemtests.openstack.Cloud.NVME;
import static io.ashlar.systemtests.openstack.Cloud.REPEATING;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import io.ashlar.systemtests.cluster.JsonApi;
import io.ashlar.systemtests.cluster.Waiting;
import io.ashlar.systemtests.nvme.NvmeController;
import io.ashlar.systemtests.openstack.CinderClient.Item;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * The Cinder driver, through Cinder's REST API, with the data checked behind the attachments. The
 * logs are in {@code target/openstack}.
 */
@Tag("integrations")
@Tag("needs.root")
final class CinderIT {
    private static final long GIB = 1L << 30;
    private static final Map<String, ?> HOST_A = host("a");
    private static final Map<String, ?> HOST_B = host("b");

    private static Cloud cloud;
    private static CinderClient cinder;

    /** With the project's token, through a node that is never killed. */
    private static JsonApi ashlar;

    private static JsonApi admin;
    private static boolean isNodeDown;

    @BeforeAll
    static void start() throws Exception {
        cloud = new Cloud();
        cloud.start();
        cinder = cloud.cinder();
        ashlar = cloud.cluster().api(3, cloud.token());
        admin = cloud.cluster().api(3, cloud.cluster().adminToken());
    }

    @AfterAll
    static void stop() throws Exception {
        if (cloud != null) {
            cloud.close();
        }
    }

    private static Map<String, ?> host(String name) {
        return Map.of(
                "host", name,
                "initiator", "iqn.2001-04.org.example:" + name,
                "nqn", "nqn.2001-04.org.example:" + name);
    }

    @Test
    @Order(1)
    void theDriversUnitTestsPass() throws Exception {
        assertThat(cloud.service().runUnitTests().orThrow().errors())
                .containsPattern("Ran [1-9]\\d* tests");
    }

    @Test
    @Order(2)
    void aMisconfiguredBackEndLogsTheRemedy() throws Exception {
        assertThat(errorsInLog())
                .anyMatch(
                        line -> line.contains("ashlar_token is not an operator token of a project"))
                .anyMatch(line -> line.contains("there is no pool 'misspelled'"));
    }

    @Order(3)
    @ParameterizedTest
    @ValueSource(strings = {ISCSI, NVME, REPEATING})
    void snapshotsClonesAndExtensionsHaveTheRightData(String backend) throws Exception {
        Item volume = cinder.volume(cloud.type(backend), 1);
        Attachment disk = cinder.attach(volume, HOST_A);
        disk.assertHolds(0, 0);
        disk.write(0, 1);
        assertThat(disk.paths()).isEqualTo(backend.equals(REPEATING) ? 1 : 3);
        for (int path = 0; path < Math.min(disk.paths(), isNodeDown ? 2 : 3); path++) {
            disk.assertHolds(path, 0, 1);
        }
        Item snapshot = cinder.snapshot(volume);
        disk.write(0, 2);
        Item ofSnapshot = cinder.cloneOf(snapshot, 2);
        Item ofVolume = cinder.cloneOf(volume, 3);
        disk.write(0, 3);

        assertThatIOException().isThrownBy(() -> disk.write(GIB, 4));
        cinder.extend(volume, 2);
        disk.write(GIB, 4);
        disk.assertHolds(GIB, 4);
        disk.assertHolds(0, 3);
        cinder.detach(disk);
        assertNoAccess(disk);

        assertHolds(ofSnapshot, Map.of(0L, 1, 2 * GIB - Attachment.BLOCK_BYTES, 0));
        assertHolds(ofVolume, Map.of(0L, 2, 3 * GIB - Attachment.BLOCK_BYTES, 0));
        cinder.delete(snapshot, volume, ofSnapshot, ofVolume);
    }

    @Order(4)
    @ParameterizedTest
    @ValueSource(strings = {ISCSI, REPEATING})
    void aRevertRestoresTheDataAndLeavesNoSnapshot(String backend) throws Exception {
        Item volume = cinder.volume(cloud.type(backend), 1);
        write(volume, 1);
        Item snapshot = cinder.snapshot(volume);
        write(volume, 2);
        Item clone = cinder.cloneOf(volume, 1);
        assertThat(cinder.act(volume, "revert", Map.of("snapshot_id", snapshot.id())))
                .isEqualTo("available");
        assertHolds(volume, Map.of(0L, 1));
        assertHolds(clone, Map.of(0L, 2));
        assertThat(ashlar.get("/snapshots?volume=volume-" + volume.id())).hasSize(1);
        Waiting.until(
                "the snapshot is available again",
                CinderClient.TIMEOUT,
                () -> cinder.status(snapshot).equals("available"));
        cinder.delete(snapshot, volume, clone);
    }

    /** The host keeps its controller for another volume, so it never disconnects. */
    @Test
    @Order(4)
    void aRevertedVolumeReturnsToAHostThatStaysConnected() throws Exception {
        Map<String, ?> host = host("connected");
        Item volume = cinder.volume(cloud.type(NVME), 1);
        Item other = cinder.volume(cloud.type(NVME), 1);
        Item snapshot = cinder.snapshot(volume);
        Attachment busy = cinder.attach(other, host);
        Attachment disk = cinder.attach(volume, host);
        try (NvmeController controller = busy.connect(0);
                var executor = Executors.newVirtualThreadPerTaskExecutor()) {
            disk.write(controller, 0, 1);
            cinder.detach(disk);
            cinder.act(volume, "revert", Map.of("snapshot_id", snapshot.id()));
            Future<Attachment> again = executor.submit(() -> cinder.attach(volume, host));
            Waiting.until(
                    "the volume is attached again",
                    CinderClient.TIMEOUT,
                    () -> {
                        busy.assertHolds(controller, 0, 0);
                        return again.isDone();
                    });
            again.get().assertHolds(controller, 0, 0);
            controller.shutDown();
            cinder.detach(again.get(), busy);
        }
        cinder.delete(snapshot, volume, other);
    }

    /**
     * The letters are a volume, its snapshot, and a clone of each. Cinder itself requires that the
     * snapshot is deleted before its volume.
     */
    @Order(5)
    @ParameterizedTest
    @ValueSource(
            strings = {
                "SVsv", "SVvs", "SsVv", "SsvV", "SvVs", "SvsV", "sSVv", "sSvV", "svSV", "vSVs",
                "vSsV", "vsSV"
            })
    void deletingWorksInAnyOrder(String order) throws Exception {
        Item volume = cinder.volume(cloud.type(NVME), 1);
        write(volume, 1);
        Item snapshot = cinder.snapshot(volume);
        write(volume, 2);
        Map<Character, Item> left = new HashMap<>(Map.of('V', volume, 'S', snapshot));
        left.put('s', cinder.cloneOf(snapshot, 1));
        left.put('v', cinder.cloneOf(volume, 1));
        for (char letter : order.toCharArray()) {
            Item next = left.remove(letter);
            if (letter != 'S') {
                assertHolds(next, Map.of(0L, letter == 's' ? 1 : 2));
            }
            cinder.delete(next);
        }
    }

    @Order(6)
    @ParameterizedTest
    @ValueSource(strings = {ISCSI, NVME, REPEATING})
    void aHostKeepsASharedVolumeUntilItsLastAttachmentEnds(String backend) throws Exception {
        Item volume = cinder.volume(cloud.type(backend), 1);
        Attachment first = cinder.attach(volume, HOST_A);
        Attachment second = cinder.attach(volume, HOST_A);
        Attachment other = cinder.attach(volume, HOST_B);
        first.write(0, 1);
        other.assertHolds(0, 1);
        cinder.detach(first);
        second.write(0, 2);
        cinder.detach(second);
        assertNoAccess(second);
        other.assertHolds(0, 2);

        // A stale device of the host must not reach its next volume.
        Item next = cinder.volume(cloud.type(backend), 1);
        Attachment later = cinder.attach(next, HOST_A);
        assertNoAccess(second);
        cinder.detach(later);

        Attachment again = cinder.attach(volume, HOST_A);
        assertThat(cinder.act(volume, "os-force_detach", Map.of("attachment_id", other.id())))
                .isEqualTo("in-use");
        assertNoAccess(other);
        assertNoAccess(again);
        cinder.detach(again);
        cinder.delete(volume, next);
    }

    @Test
    @Order(6)
    void aDetachDoesNotUndoAConcurrentAttachOnTheSameHost() throws Exception {
        Item volume = cinder.volume(cloud.type(NVME), 1);
        Attachment current = cinder.attach(volume, HOST_A);
        try (var executor = Executors.newVirtualThreadPerTaskExecutor()) {
            for (int round = 0; round < 12; round++) {
                Future<Attachment> next = executor.submit(() -> cinder.attach(volume, HOST_A));
                Thread.sleep(40L * round); // varies how the two overlap
                cinder.detach(current);
                current = next.get();
                current.write(0, round);
            }
        }
        cinder.detach(current);
        assertNoAccess(current);
        cinder.delete(volume);
    }

    @Test
    @Order(6)
    void aForcedUploadLeavesTheDiskOfAnInstanceOnTheSameHost() throws Exception {
        Item volume = cinder.volume(cloud.type(ISCSI), 1);
        Attachment disk = cinder.attach(volume, HOST_A);
        disk.write(0, 7);
        int volumes = ashlar.get("/volumes").size();
        int records = cinder.api().get("/volumes?all_tenants=1").path("volumes").size();

        assertThat(
                        cloud.service()
                                .uploadToImage(
                                        ISCSI, volume.id(), HOST_A.get("initiator").toString()))
                .contains("first byte: 7");

        disk.assertHolds(0, 7);
        assertThat(ashlar.get("/volumes")).hasSize(volumes);
        assertThat(cinder.api().get("/volumes?all_tenants=1").path("volumes")).hasSize(records);
        cinder.detach(disk);
        cinder.delete(volume);
    }

    @Order(6)
    @ParameterizedTest
    @ValueSource(strings = {NVME, REPEATING})
    void aGroupsSnapshotsAreFromOnePointInTime(String backend) throws Exception {
        Map<String, ?> type =
                Map.of(
                        "name",
                        backend,
                        "group_specs",
                        Map.of("consistent_group_snapshot_enabled", "<is> True"));
        cinder.api().post("/group_types", Map.of("group_type", type));
        Item group =
                cinder.create(
                        "/groups",
                        "group",
                        Map.of(
                                "group_type",
                                backend,
                                "volume_types",
                                List.of(cloud.type(backend))));
        List<Attachment> disks = new ArrayList<>();
        for (int size = 1; size <= 2; size++) {
            Map<String, ?> fields =
                    Map.of(
                            "volume_type",
                            cloud.type(backend),
                            "size",
                            size,
                            "group_id",
                            group.id());
            disks.add(cinder.attach(cinder.create("/volumes", "volume", fields), HOST_A));
            disks.getLast().write(0, size);
        }

        Item snapshot =
                cinder.create("/group_snapshots", "group_snapshot", Map.of("group_id", group.id()));
        JsonNode members = ashlar.get("/snapshots?name=group-snapshot-" + snapshot.id());
        assertThat(members).hasSize(2);
        assertThat(members.findValuesAsString("created"))
                .containsOnly(members.at("/0/created").asString());
        for (int size = 1; size <= 2; size++) {
            disks.get(size - 1).write(0, 10 + size);
        }
        Item restored = cinder.groupFrom("group_snapshot_id", snapshot);
        cinder.detach(disks.toArray(Attachment[]::new));
        Item cloned = cinder.groupFrom("source_group_id", group);

        cinder.delete(snapshot);
        cinder.deleteGroup(group);
        assertThat(ashlar.get("/snapshots").findValuesAsString("name"))
                .noneMatch(name -> name.startsWith("group-"));
        for (Item copy : List.of(restored, cloned)) {
            JsonNode volumes =
                    cinder.api().get("/volumes/detail?group_id=" + copy.id()).path("volumes");
            assertThat(volumes).hasSize(2);
            for (JsonNode each : volumes) {
                int pattern = each.path("size").asInt() + (copy.equals(cloned) ? 10 : 0);
                assertHolds(new Item("volume", each.path("id").asString()), Map.of(0L, pattern));
            }
            cinder.deleteGroup(copy);
        }
    }

    /** The test plays Nova, which copies the data of an attached volume. */
    @Test
    @Order(7)
    void aMigrationDeletesTheSourceAndKeepsTheCopy() throws Exception {
        Item volume = cinder.volume(cloud.type(ISCSI), 1);
        Attachment source = cinder.attach(volume, HOST_A);
        source.write(0, 1);
        Map<String, ?> retype =
                Map.of("new_type", cloud.type(NVME), "migration_policy", "on-demand");
        cinder.api().post(volume.path() + "/action", Map.of("os-retype", retype));
        Item copy = new Item("volume", cloud.nova().awaitSwap(volume.id()));
        Attachment target = cinder.attach(copy, HOST_A);
        target.write(0, 2);
        cinder.detach(source);
        cinder.act(volume, "os-migrate_volume_completion", Map.of("new_volume", copy.id()));
        Waiting.until(
                "the source is deleted",
                CinderClient.TIMEOUT,
                () -> cinder.status(copy).equals("deleted"));
        assertThat(ashlar.get("/volumes").findValuesAsString("name"))
                .contains("volume-" + copy.id())
                .doesNotContain("volume-" + volume.id());
        cinder.detach(target);
        assertHolds(volume, Map.of(0L, 2));
        cinder.delete(volume);
    }

    /** Cinder leaves such a record if it fails to create a migration's target or a cached image. */
    @Test
    @Order(7)
    void deletingARecordWithACopiedProviderIdKeepsTheOriginal() throws Exception {
        Item original = cinder.volume(cloud.type(NVME), 1);
        write(original, 1);
        Item failed = cinder.volume(cloud.type(NVME), 1);
        String copy =
                "UPDATE volumes SET provider_id = (SELECT provider_id FROM volumes WHERE id = '%s') WHERE id = '%s'";
        cloud.service().sql(copy.formatted(original.id(), failed.id()));
        cinder.delete(failed);
        assertHolds(original, Map.of(0L, 1));
        cinder.delete(original);
    }

    @Test
    @Order(7)
    void hostsThatAnOperatorHasRegisteredWorkOrAreExplained() throws Exception {
        Map<String, ?> host = host("registered");
        String path = "/hosts/" + host.get("initiator");
        admin.post("/hosts", Map.of("name", host.get("initiator")));
        admin.send("PUT", path + "/nqns/" + host.get("nqn"), null);
        Item volume = cinder.volume(cloud.type(NVME), 1);
        assertAttachFails(volume, host, "move it in with 'ashlar project add-host'");
        assertAttachFails(volume, Map.of("host", "bare"), "set up /etc/nvme/hostnqn");

        admin.send("PUT", "/projects/openstack" + path, null);
        admin.send("PUT", path + "/fence", null);
        assertAttachFails(volume, host, "'ashlar host unfence'");
        admin.delete(path + "/fence");
        Attachment disk = cinder.attach(volume, host);
        disk.write(0, 1);
        cinder.detach(disk);
        assertNoAccess(disk);
        cinder.delete(volume);
    }

    private static void assertAttachFails(Item volume, Map<String, ?> host, String remedy)
            throws Exception {
        assertThatIOException().isThrownBy(() -> cinder.attach(volume, host));
        assertThat(errorsInLog()).anyMatch(line -> line.contains(remedy));
        for (JsonNode left :
                cinder.api().get("/attachments?volume_id=" + volume.id()).path("attachments")) {
            cinder.api().delete("/attachments/" + left.path("id").asString());
        }
    }

    @Order(8)
    @ParameterizedTest
    @ValueSource(strings = {ISCSI, REPEATING})
    void limitsFollowTheVolumeType(String backend) throws Exception {
        String perGib = cinder.type(backend, Map.of("total_iops_sec_per_gb", "500"));
        String bandwidth =
                cinder.type(backend, Map.of("total_bytes_sec", "8388608", "burst_seconds", "5"));
        Item volume = cinder.volume(perGib, 1);
        assertLimits(volume, Map.of("iops", 500));
        Item clone = cinder.cloneOf(volume, 3);
        assertLimits(clone, Map.of("iops", 1500));
        Attachment disk = cinder.attach(volume, HOST_A);
        disk.write(0, 1);
        cinder.extend(volume, 2);
        assertLimits(volume, Map.of("iops", 1000));
        cinder.act(volume, "os-retype", Map.of("new_type", bandwidth));
        assertLimits(volume, Map.of("bytesPerSecond", 8 << 20, "burstSeconds", 5));
        cinder.act(volume, "os-retype", Map.of("new_type", cloud.type(backend)));
        assertLimits(volume, Map.of());
        disk.assertHolds(0, 1);
        cinder.detach(disk);

        // The volume exists by the time that Ashlar refuses this limit.
        String tooLow = cinder.type(backend, Map.of("total_iops_sec", "1"));
        Item failed = cinder.submit("/volumes", "volume", Map.of("volume_type", tooLow, "size", 1));
        assertThat(cinder.status(failed)).isEqualTo("error");
        assertThat(errorsInLog()).anyMatch(line -> line.contains("a limit of 1 commands"));
        cinder.delete(volume, clone, failed);
    }

    private static void assertLimits(Item volume, Map<String, Integer> expected) throws Exception {
        Map<String, Integer> limits = new HashMap<>();
        for (var limit : ashlar.get("/volumes/volume-" + volume.id()).path("qos").properties()) {
            if (limit.getValue().isNumber()) {
                limits.put(limit.getKey(), limit.getValue().asInt());
            }
        }
        assertThat(limits).isEqualTo(expected);
    }

    @Test
    @Order(9)
    void theSchedulerSeesTheProjectsQuota() throws Exception {
        String quotas = "/projects/openstack/quotas";
        admin.send("PUT", quotas, Map.of("bytes", 5 * GIB, "snapshots", 0));
        try {
            Item volume = cinder.volume(cloud.type(ISCSI), 2);
            awaitCapacity("total_capacity_gb", 5);
            awaitCapacity("free_capacity_gb", 3);
            Item tooLarge =
                    cinder.submit(
                            "/volumes",
                            "volume",
                            Map.of("volume_type", cloud.type(ISCSI), "size", 4));
            Item snapshot =
                    cinder.submit("/snapshots", "snapshot", Map.of("volume_id", volume.id()));
            assertThat(List.of(cinder.status(tooLarge), cinder.status(snapshot)))
                    .containsOnly("error");
            assertThat(errorsInLog()).anyMatch(line -> line.contains("quota_exceeded"));
            cinder.delete(tooLarge, snapshot, volume);

            admin.send("PUT", quotas, Map.of());
            double raw = admin.get("/status").path("space").path("capacityBytes").asDouble();
            Waiting.until(
                    "the capacity is a third of the raw capacity",
                    CinderClient.TIMEOUT,
                    () -> Math.abs(capacity("total_capacity_gb") * 3 * GIB / raw - 1) < 0.1);
        } finally {
            admin.send("PUT", quotas, Map.of("bytes", 10_240 * GIB));
        }
        awaitCapacity("free_capacity_gb", 10_240);
    }

    private static double capacity(String field) throws Exception {
        return cinder.capabilities(ISCSI).path(field).asDouble();
    }

    private static void awaitCapacity(String field, double gib) throws Exception {
        Waiting.until(field + " is " + gib, CinderClient.TIMEOUT, () -> capacity(field) == gib);
    }

    @Order(10)
    @ParameterizedTest
    @ValueSource(strings = {ISCSI, REPEATING})
    void existingVolumesAndSnapshotsCanBeManagedAndUnmanaged(String backend) throws Exception {
        admin.post("/volumes", Map.of("name", "db", "size", "100MiB", "anyHost", true));
        admin.post("/snapshots", Map.of("volumes", List.of("db"), "name", "monday"));
        cloud.runFromManual("ashlar volume rename");
        assertThat(listed("volumes", backend, "db").path("reason_not_safe").asString())
                .contains("it is mapped");
        assertManageFails(backend, "db");
        assertManageFails(backend, "../status");
        admin.delete("/volumes/openstack:db/any-host");
        assertThat(listed("volumes", backend, "db").path("safe_to_manage").asBoolean()).isTrue();
        assertThat(listed("snapshots", backend, "monday").path("safe_to_manage").asBoolean())
                .isFalse();

        Item volume =
                cinder.create(
                        "/manageable_volumes", "volume", manage(backend, "source-name", "db"));
        assertThat(cinder.show(volume).path("size").asInt()).isEqualTo(1);
        assertThat(ashlar.get("/volumes/db").path("bytes").asLong()).isEqualTo(GIB);
        assertThat(listed("volumes", NVME, "db").path("cinder_id").asString())
                .isEqualTo(volume.id());
        assertManageFails(NVME, "db");
        write(volume, 1);
        ashlar.post("/snapshots", Map.of("volumes", List.of("db"), "name", "tuesday"));
        write(volume, 2);
        assertThat(listed("snapshots", backend, "tuesday").path("safe_to_manage").asBoolean())
                .isTrue();
        Item snapshot = manageSnapshot(volume, "tuesday");
        assertThat(listed("snapshots", backend, "tuesday").path("cinder_id").asString())
                .isEqualTo(snapshot.id());
        assertThat(cinder.act(snapshot, "os-unmanage", Map.of())).isEqualTo("deleted");
        assertThat(cinder.act(volume, "os-unmanage", Map.of())).isEqualTo("deleted");

        String identity = ashlar.get("/volumes/db").path("identity").asString();
        volume =
                cinder.create(
                        "/manageable_volumes", "volume", manage(backend, "source-id", identity));
        Item monday = manageSnapshot(volume, "monday");
        snapshot = manageSnapshot(volume, "tuesday");
        ashlar.send("PUT", "/volumes/db/name", Map.of("name", "renamed"));
        String tuesday = "/volumes/renamed/snapshots/tuesday";
        ashlar.send("PATCH", tuesday, Map.of("isProtected", true));
        assertThat(cinder.tryDelete(snapshot)).isEqualTo("available");
        ashlar.send("PATCH", tuesday + "?reduceProtection=true", Map.of("isProtected", false));
        Item clone = cinder.cloneOf(snapshot, 1);
        assertHolds(volume, Map.of(0L, 2));
        assertHolds(clone, Map.of(0L, 1));
        cinder.delete(monday, snapshot, volume, clone);
    }

    private static Map<String, ?> manage(String backend, String key, String value) {
        return Map.of(
                "host", "controller@" + backend + "#" + backend,
                "volume_type", cloud.type(backend),
                "ref", Map.of(key, value));
    }

    /** Also deletes Cinder's record of the attempt, which must leave the volume alone. */
    private static void assertManageFails(String backend, String name) throws Exception {
        Item failed =
                cinder.submit(
                        "/manageable_volumes", "volume", manage(backend, "source-name", name));
        assertThat(cinder.status(failed)).startsWith("error");
        cinder.api().delete(failed.path());
        Waiting.until(
                "it is deleted",
                CinderClient.TIMEOUT,
                () -> cinder.status(failed).equals("deleted"));
    }

    private static Item manageSnapshot(Item volume, String name) throws Exception {
        Map<String, ?> fields =
                Map.of("volume_id", volume.id(), "ref", Map.of("source-name", name));
        return cinder.create("/manageable_snapshots", "snapshot", fields);
    }

    private static JsonNode listed(String kind, String backend, String name) throws Exception {
        return cinder.api()
                .get("/manageable_%s/detail?host=controller@%s".formatted(kind, backend))
                .path("manageable-" + kind)
                .valueStream()
                .filter(entry ->
                        entry.path("reference").path("source-name").asString().equals(name))
                .findFirst()
                .orElseThrow();
    }

    /** Kills the node whose API the driver uses, and which owns the attached volumes. */
    @Test
    @Order(11)
    void osBrickAttachesVolumesAndSurvivesTheLossOfANode() throws Exception {
        try (ComputeHost compute = cloud.bootComputeHost()) {
            try {
                attachWithOsBrick(compute);
            } catch (AssertionError e) {
                System.out.println(compute.log());
                throw e;
            }
        }
    }

    private static void attachWithOsBrick(ComputeHost compute) throws Exception {
        Map<String, ?> connector = compute.connector();
        Map<Item, Attachment> attachments = new LinkedHashMap<>();
        Map<Item, String> devices = new HashMap<>();
        for (String backend : List.of(ISCSI, NVME)) {
            Item volume = cinder.volume(cloud.type(backend), 1);
            write(volume, 1);
            String path = "/volumes/volume-" + volume.id();
            if (ashlar.get(path).path("owner").asInt() != 1) {
                admin.post("/volumes/openstack:volume-" + volume.id() + "/move", Map.of("node", 1));
            }
            Attachment disk = cinder.attach(volume, connector);
            String device = compute.connect(disk);
            compute.assertHolds(device, 0, 1);
            cinder.extend(volume, 2);
            assertThat(compute.extend(disk)).isEqualTo(2 * GIB);
            attachments.put(volume, disk);
            devices.put(volume, device);
        }
        assertThat(compute.paths()).isEqualTo(2 * 3);
        killFirstNode();
        for (Item volume : attachments.keySet()) {
            compute.write(devices.get(volume), GIB, 2);
            compute.disconnect(attachments.get(volume));
            cinder.detach(attachments.get(volume));
            assertHolds(volume, Map.of(0L, 1, GIB, 2));

            Attachment again = cinder.attach(volume, connector);
            compute.assertHolds(compute.connect(again), GIB, 2);
            compute.disconnect(again);
            cinder.detach(again);
            cinder.delete(volume);
        }
        assertThat(compute.paths()).isZero();
    }

    private static void killFirstNode() throws Exception {
        if (!isNodeDown) {
            cloud.cluster().kill(1);
            isNodeDown = true;
        }
    }

    @Test
    @Order(12)
    void everyOperationWorksWithOneNodeDown() throws Exception {
        killFirstNode();
        snapshotsClonesAndExtensionsHaveTheRightData(ISCSI);
        snapshotsClonesAndExtensionsHaveTheRightData(NVME);
        aRevertRestoresTheDataAndLeavesNoSnapshot(NVME);
        aHostKeepsASharedVolumeUntilItsLastAttachmentEnds(ISCSI);
        limitsFollowTheVolumeType(NVME);
        existingVolumesAndSnapshotsCanBeManagedAndUnmanaged(ISCSI);
        awaitCapacity("free_capacity_gb", 10_240);
    }

    @Test
    @Order(13)
    void chapIsRequiredAndNoSecretIsLogged() throws Exception {
        Item volume = cinder.volume(cloud.type(ISCSI), 1);
        Attachment disk = cinder.attach(volume, HOST_A);
        var anonymous = (ObjectNode) disk.connection().deepCopy();
        anonymous.remove("auth_method");
        assertNoAccess(new Attachment(disk.id(), HOST_A, anonymous));
        disk.assertHolds(0, 0);
        cinder.detach(disk);
        cinder.delete(volume);
        List<String> secrets =
                List.of(
                        cloud.token(),
                        cloud.cluster().adminToken(),
                        Cloud.CHAP_KEY,
                        disk.connection().path("auth_password").asString());
        assertThat(cloud.service().log().lines().toList())
                .anyMatch(line -> line.contains("DEBUG ashlar_cinder.client"))
                .noneMatch(line -> secrets.stream().anyMatch(line::contains));
    }

    @Test
    @Order(14)
    void nothingIsLeftInTheProject() throws Exception {
        for (String list :
                List.of("/volumes", "/snapshots", "/mappings", "/trash", "/deleted-volumes")) {
            Waiting.until(
                    list + " is empty", CinderClient.TIMEOUT, () -> ashlar.get(list).isEmpty());
        }
    }

    private static void write(Item volume, int pattern) throws Exception {
        Attachment disk = cinder.attach(volume, HOST_B);
        disk.write(0, pattern);
        cinder.detach(disk);
    }

    /**
     * @param patterns of blocks, by their offsets
     */
    private static void assertHolds(Item volume, Map<Long, Integer> patterns) throws Exception {
        Attachment disk = cinder.attach(volume, HOST_B);
        for (var block : patterns.entrySet()) {
            disk.assertHolds(block.getKey(), block.getValue());
        }
        cinder.detach(disk);
    }

    private static void assertNoAccess(Attachment attachment) {
        assertThatIOException().isThrownBy(() -> attachment.write(0, 0xEE));
    }

    private static List<String> errorsInLog() throws Exception {
        return cloud.service()
                .log()
                .lines()
                .filter(line -> line.matches(".* ERROR .*Ashlar: .*"))
                .toList();
    }
}
