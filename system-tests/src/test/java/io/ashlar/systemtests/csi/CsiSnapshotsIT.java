package io.ashlar.systemtests.csi;

import static io.ashlar.systemtests.csi.Sidecars.MIB;
import static io.ashlar.systemtests.csi.Sidecars.assertFails;
import static io.ashlar.systemtests.csi.Sidecars.claim;
import static io.ashlar.systemtests.csi.Sidecars.readWriteOnce;
import static io.ashlar.systemtests.csi.Sidecars.source;
import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.csi.v1.CreateVolumeGroupSnapshotRequest;
import io.ashlar.csi.v1.DeleteVolumeGroupSnapshotRequest;
import io.ashlar.csi.v1.GetMetadataAllocatedRequest;
import io.ashlar.csi.v1.GetMetadataDeltaRequest;
import io.ashlar.csi.v1.GetMetadataResponse;
import io.ashlar.csi.v1.GetVolumeGroupSnapshotRequest;
import io.ashlar.csi.v1.GroupControllerGrpc;
import io.ashlar.csi.v1.ListSnapshotsRequest;
import io.ashlar.csi.v1.ListSnapshotsResponse;
import io.ashlar.csi.v1.Snapshot;
import io.ashlar.csi.v1.SnapshotMetadataGrpc;
import io.ashlar.csi.v1.Volume;
import io.ashlar.csi.v1.VolumeGroupSnapshot;
import io.ashlar.systemtests.cluster.DevCluster;
import io.ashlar.systemtests.nvme.NvmeController;
import io.grpc.Status.Code;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BiFunction;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * The promises: the members of a group snapshot are from one point in time, and the changed blocks
 * turn a copy of any snapshot into a copy of any other.
 */
@Tag("kubernetes")
final class CsiSnapshotsIT {
    private static final int BLOCK_BYTES = 4096;

    @AutoClose private static Driver driver;
    private static Sidecars csi;
    private static Map<String, String> context;

    @BeforeAll
    static void start() throws Exception {
        driver = new Driver("csi-snapshots", new DevCluster.Site(List.of(), "127.0.59.", 1));
        csi = driver.start();
    }

    @Test
    void aGroupSnapshotKeepsTheOrderOfWritesAcrossVolumes() throws Exception {
        Volume log = csi.create(claim("log", MIB));
        Volume table = csi.create(claim("table", MIB));
        int[] namespaces = {attach(log), attach(table)};
        driver.admin()
                .post(
                        "/volumes/k8s:log/move",
                        Map.of("node", driver.show(table).path("owner").asInt() % 3 + 1));
        var isDone = new AtomicBoolean();
        List<VolumeGroupSnapshot> groups = new ArrayList<>();
        try (var host = connect();
                ExecutorService threads = Executors.newSingleThreadExecutor()) {
            Future<?> writer =
                    threads.submit(() -> {
                        for (long sequence = 1; !isDone.get(); sequence++) {
                            for (int namespace : namespaces) {
                                host.write(
                                        namespace,
                                        0,
                                        ByteBuffer.allocate(BLOCK_BYTES).putLong(sequence).array());
                            }
                        }
                        return null;
                    });
            try {
                for (int i = 0; i < 5; i++) {
                    groups.add(createGroup("ordered" + i, log, table));
                }
            } finally {
                isDone.set(true);
            }
            writer.get();
        }

        for (VolumeGroupSnapshot group : groups) {
            assertThat(sequenceIn(group, log) - sequenceIn(group, table)).isBetween(0L, 1L);
        }
        assertThat(sequenceIn(groups.getLast(), table))
                .isGreaterThan(sequenceIn(groups.getFirst(), table));
    }

    @Test
    void aGroupSurvivesRenamesAndItsVolumesAndIsDeletedOnlyWhole() throws Exception {
        Volume first = csi.create(claim("first", MIB));
        Volume second = csi.create(claim("second", MIB));
        String name = "groupsnapshot-" + "x".repeat(49);
        VolumeGroupSnapshot group = createGroup(name, first, second);
        Snapshot single = csi.snapshot(first, "single");
        List<String> members =
                group.getSnapshotsList().stream().map(Snapshot::getSnapshotId).toList();
        assertThat(group.getSnapshotsList())
                .hasSize(2)
                .allMatch(each -> each.getGroupSnapshotId().equals(name));
        assertThat(single.getGroupSnapshotId()).isEmpty();

        driver.admin()
                .send("PATCH", "/volumes/k8s:first/snapshots/" + name, Map.of("name", "renamed"));
        csi.delete(second);
        assertThat(createGroup(name, second, first)).isEqualTo(group);
        assertThat(getGroup(name, members)).isEqualTo(group);
        assertFails(Code.ALREADY_EXISTS, "other volumes", () -> createGroup(name, first));
        assertFails(Code.INVALID_ARGUMENT, "source_volume_ids", () -> createGroup("empty"));
        assertFails(Code.NOT_FOUND, "", () -> createGroup("late", first, second));
        assertFails(
                Code.INVALID_ARGUMENT, "members", () -> deleteGroup(name, members.subList(0, 1)));
        assertFails(Code.NOT_FOUND, "no group", () -> getGroup("a&b", members));
        deleteGroup("unknown", members);
        assertThat(getGroup(name, members)).isEqualTo(group);

        csi.delete(group.getSnapshots(0));
        assertFails(Code.INVALID_ARGUMENT, "members", () -> getGroup(name, members));
        deleteGroup(name, members);
        deleteGroup(name, members);
        assertFails(Code.NOT_FOUND, "no group", () -> getGroup(name, members));
        var left =
                csi.stub()
                        .listSnapshots(
                                ListSnapshotsRequest.newBuilder()
                                        .setSourceVolumeId(first.getVolumeId())
                                        .build());
        assertThat(left.getEntriesList())
                .extracting(ListSnapshotsResponse.Entry::getSnapshot)
                .containsExactly(single);
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2})
    void changedBlocksTurnAnyCopyIntoAnother(long seed) throws Exception {
        var random = new Random(seed);
        byte[] contents = new byte[(int) (6 * MIB)];
        Volume volume = csi.create(claim("changing" + seed, contents.length));
        int namespace = attach(volume);
        Map<Snapshot, byte[]> snapshots = new LinkedHashMap<>();
        for (int round = 0; round < 6; round++) {
            if (round == 3) {
                contents = Arrays.copyOf(contents, (int) csi.expand(volume, 10 * MIB));
            }
            try (var host = connect()) {
                for (int i = 0; i < 20; i++) {
                    byte[] block = new byte[BLOCK_BYTES];
                    if (random.nextInt(4) > 0) {
                        random.nextBytes(block);
                    }
                    int offset = random.nextInt(contents.length / BLOCK_BYTES) * BLOCK_BYTES;
                    host.write(namespace, offset / 512, block);
                    System.arraycopy(block, 0, contents, offset, BLOCK_BYTES);
                }
            }
            snapshots.put(csi.snapshot(volume, "changed" + seed + "-" + round), contents.clone());
        }
        Snapshot deleted = List.copyOf(snapshots.keySet()).get(1 + random.nextInt(4));
        csi.delete(deleted);
        snapshots.remove(deleted);
        csi.unpublish(volume, "");
        csi.delete(volume);

        snapshots.forEach((target, expected) -> {
            assertCopies(
                    new byte[0], expected, random, (start, max) -> allocated(target, start, max));
            snapshots.forEach((base, older) ->
                    assertCopies(
                            older,
                            expected,
                            random,
                            (start, max) -> delta(base, target, start, max)));
        });
    }

    @Test
    void wrongRequestsForBlocksHaveTheSpecificationsCodes() {
        Snapshot snapshot = csi.snapshot(csi.create(claim("blank", MIB)), "blank");
        Snapshot unrelated = csi.snapshot(csi.create(claim("unrelated", MIB)), "unrelated");
        for (long start : new long[] {0, MIB}) {
            assertThat(allocated(snapshot, start, 0))
                    .singleElement()
                    .satisfies(only -> {
                        assertThat(only.getVolumeCapacityBytes()).isEqualTo(MIB);
                        assertThat(only.getBlockMetadataList()).isEmpty();
                    });
        }
        assertFails(Code.OUT_OF_RANGE, "starting_offset", () -> allocated(snapshot, MIB + 1, 0));
        assertFails(Code.OUT_OF_RANGE, "starting_offset", () -> allocated(snapshot, -1, 0));
        assertFails(Code.INVALID_ARGUMENT, "max_results", () -> allocated(snapshot, 0, -1));
        assertFails(
                Code.INVALID_ARGUMENT, "nothing in common", () -> delta(unrelated, snapshot, 0, 0));
        csi.delete(unrelated);
        assertFails(Code.NOT_FOUND, "", () -> delta(unrelated, snapshot, 0, 0));
    }

    /** Copies the listed blocks as a client does whose stream breaks at a random offset. */
    private static void assertCopies(
            byte[] older,
            byte[] expected,
            Random random,
            BiFunction<Long, Integer, List<GetMetadataResponse>> listing) {
        byte[] copy = Arrays.copyOf(older, expected.length);
        long resumed = random.nextLong(expected.length);
        int resultsMax = 5 + random.nextInt(40);
        long copied = 0;
        for (long start : new long[] {0, resumed}) {
            long end = 0;
            for (GetMetadataResponse message : listing.apply(start, resultsMax)) {
                assertThat(message.getVolumeCapacityBytes()).isEqualTo(expected.length);
                assertThat(message.getBlockMetadataCount()).isLessThanOrEqualTo(resultsMax);
                for (GetMetadataResponse.Block block : message.getBlockMetadataList()) {
                    assertThat(block.getByteOffset()).isGreaterThanOrEqualTo(end);
                    end = block.getByteOffset() + block.getSizeBytes();
                    assertThat(end).isGreaterThan(start);
                    int offset = (int) block.getByteOffset();
                    int length = (int) (start == resumed ? end : Math.min(end, resumed)) - offset;
                    if (length > 0) {
                        System.arraycopy(expected, offset, copy, offset, length);
                        copied += length;
                    }
                }
            }
        }
        assertThat(Arrays.mismatch(copy, expected)).as("the first wrong byte").isEqualTo(-1);
        if (Arrays.equals(older, expected)) {
            assertThat(copied).isZero();
        }
    }

    private static List<GetMetadataResponse> allocated(
            Snapshot snapshot, long start, int resultsMax) {
        var request =
                GetMetadataAllocatedRequest.newBuilder()
                        .setSnapshotId(snapshot.getSnapshotId())
                        .setStartingOffset(start)
                        .setMaxResults(resultsMax);
        return all(
                SnapshotMetadataGrpc.newBlockingStub(csi.channel())
                        .getMetadataAllocated(request.build()));
    }

    private static List<GetMetadataResponse> delta(
            Snapshot base, Snapshot target, long start, int resultsMax) {
        var request =
                GetMetadataDeltaRequest.newBuilder()
                        .setBaseSnapshotId(base.getSnapshotId())
                        .setTargetSnapshotId(target.getSnapshotId())
                        .setStartingOffset(start)
                        .setMaxResults(resultsMax);
        return all(
                SnapshotMetadataGrpc.newBlockingStub(csi.channel())
                        .getMetadataDelta(request.build()));
    }

    private static List<GetMetadataResponse> all(Iterator<GetMetadataResponse> stream) {
        List<GetMetadataResponse> messages = new ArrayList<>();
        stream.forEachRemaining(messages::add);
        return messages;
    }

    private static VolumeGroupSnapshot createGroup(String name, Volume... volumes) {
        var request =
                CreateVolumeGroupSnapshotRequest.newBuilder()
                        .setName(name)
                        .addAllSourceVolumeIds(
                                Stream.of(volumes).map(Volume::getVolumeId).toList());
        return GroupControllerGrpc.newBlockingStub(csi.channel())
                .createVolumeGroupSnapshot(request.build())
                .getGroupSnapshot();
    }

    private static VolumeGroupSnapshot getGroup(String id, List<String> members) {
        var request =
                GetVolumeGroupSnapshotRequest.newBuilder()
                        .setGroupSnapshotId(id)
                        .addAllSnapshotIds(members);
        return GroupControllerGrpc.newBlockingStub(csi.channel())
                .getVolumeGroupSnapshot(request.build())
                .getGroupSnapshot();
    }

    private static void deleteGroup(String id, List<String> members) {
        var request =
                DeleteVolumeGroupSnapshotRequest.newBuilder()
                        .setGroupSnapshotId(id)
                        .addAllSnapshotIds(members);
        GroupControllerGrpc.newBlockingStub(csi.channel())
                .deleteVolumeGroupSnapshot(request.build());
    }

    /** Restores a volume's member of the group, and reads the number at its start. */
    private static long sequenceIn(VolumeGroupSnapshot group, Volume volume) throws Exception {
        Snapshot member =
                group.getSnapshotsList().stream()
                        .filter(each -> each.getSourceVolumeId().equals(volume.getVolumeId()))
                        .findFirst()
                        .orElseThrow();
        int namespace =
                attach(
                        csi.create(
                                claim(member.getSnapshotId(), MIB)
                                        .setVolumeContentSource(source(member))));
        try (var host = connect()) {
            return ByteBuffer.wrap(host.read(namespace, 0, BLOCK_BYTES)).getLong();
        }
    }

    /** Returns its namespace id. */
    private static int attach(Volume volume) throws Exception {
        context = csi.publish(volume, "node:a", readWriteOnce("block"));
        return driver.show(volume).path("id").asInt();
    }

    private static NvmeController connect() throws Exception {
        return driver.connect(context, 3);
    }
}
