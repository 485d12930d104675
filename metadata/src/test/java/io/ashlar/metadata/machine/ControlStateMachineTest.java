package io.ashlar.metadata.machine;

import static io.ashlar.metadata.machine.Fixture.CLUSTER;
import static io.ashlar.metadata.machine.Fixture.node;
import static io.ashlar.metadata.machine.Fixture.nodes;
import static io.ashlar.metadata.machine.Fixture.process;
import static io.ashlar.metadata.model.Outcome.Reason.EXISTS;
import static io.ashlar.metadata.model.Outcome.Reason.INVALID;
import static io.ashlar.metadata.model.Outcome.Reason.IN_USE;
import static io.ashlar.metadata.model.Outcome.Reason.NOT_FOUND;
import static io.ashlar.metadata.model.Outcome.Reason.STALE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ashlar.common.NodeId;
import io.ashlar.common.VolumeId;
import io.ashlar.common.crypt.ChapSecrets;
import io.ashlar.common.crypt.ClusterKeys;
import io.ashlar.common.crypt.SealedChap;
import io.ashlar.common.crypt.Secret;
import io.ashlar.metadata.cluster.ClusterCommand;
import io.ashlar.metadata.cluster.Compression;
import io.ashlar.metadata.cluster.NodeRecord;
import io.ashlar.metadata.cluster.NodeRecord.AdminState;
import io.ashlar.metadata.cluster.Placement;
import io.ashlar.metadata.cluster.Pool;
import io.ashlar.metadata.hosts.HostCommand;
import io.ashlar.metadata.hosts.Mapping;
import io.ashlar.metadata.jobs.JobCommand;
import io.ashlar.metadata.jobs.JobKind;
import io.ashlar.metadata.jobs.JobRecord;
import io.ashlar.metadata.model.Command;
import io.ashlar.metadata.model.Limits;
import io.ashlar.metadata.model.QosLimits;
import io.ashlar.metadata.state.CachedWrites;
import io.ashlar.metadata.state.ControlState;
import io.ashlar.metadata.volumes.Durability;
import io.ashlar.metadata.volumes.QosSettings;
import io.ashlar.metadata.volumes.VolumeCommand;
import io.ashlar.metadata.volumes.VolumeRecord;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.UUID;
import org.junit.jupiter.api.Test;

/** Nodes, pools, volumes, owners, hosts and mappings: conditions, identities, and refusals. */
class ControlStateMachineTest {
    private static final String HOST = "iqn.2026-01.com.example:a";
    private final Fixture cluster = Fixture.withPool();

    @Test
    void clusterKeepsItsIdentity() {
        cluster.applied(new ClusterCommand.InitializeCluster(CLUSTER));
        cluster.rejected(EXISTS, new ClusterCommand.InitializeCluster(new UUID(1, 1)));
        cluster.rejected(INVALID, new ClusterCommand.InitializeCluster(new UUID(0, 0)));
        assertThat(cluster.state().clusterId()).isEqualTo(CLUSTER);
    }

    @Test
    void nothingIsCreatedBeforeTheClusterHasAnIdentity() {
        Fixture empty = new Fixture();
        empty.rejected(STALE, new ClusterCommand.CreatePool("p", 1, 1, List.of()));
        empty.rejected(STALE, cluster.volume("v", -1));
    }

    @Test
    void restartDoesNotUndoACordon() {
        cluster.applied(
                new ClusterCommand.SetAdminState(
                        new NodeId(2), AdminState.CORDONED, Fixture.STAMP));
        cluster.applied(new ClusterCommand.RegisterNode(node(2, 21, "host2", 2)));
        assertThat(cluster.state().nodes().get(new NodeId(2)).adminState())
                .isEqualTo(AdminState.CORDONED);
        Placement group = new Placement(new NodeId(1), nodes(1, 2));
        assertThat(
                        cluster.rejected(
                                INVALID, new ClusterCommand.CreatePool("q", 2, 1, List.of(group))))
                .contains("node2 is cordoned");
        cluster.rejected(
                NOT_FOUND,
                new ClusterCommand.SetAdminState(
                        new NodeId(9), AdminState.CORDONED, Fixture.STAMP));
    }

    @Test
    void aNodeIsRemovedOnlyWhenNothingIsOnIt() {
        // A node that is forgotten while it holds the last copy of something takes it along.
        cluster.rejected(NOT_FOUND, new ClusterCommand.RemoveNode(new NodeId(9)));
        String message = cluster.rejected(IN_USE, new ClusterCommand.RemoveNode(new NodeId(2)));
        assertThat(message).contains("4 placement groups");
        cluster.applied(new ClusterCommand.RegisterNode(node(4, 40, "host4", 1)));
        cluster.applied(new ClusterCommand.RemoveNode(new NodeId(4)));
        assertThat(cluster.state().nodes()).doesNotContainKey(new NodeId(4));
    }

    @Test
    void theHighestIdIncludesRemovedNodesFromFormatVersion4On() {
        // A new node with a removed one's id and another address cannot join the Raft group.
        for (int version : List.of(3, 4)) {
            Fixture upgraded = Fixture.atVersion(version);
            for (int id : List.of(4, 9, 7)) {
                upgraded.applied(new ClusterCommand.RegisterNode(node(id, id, "host" + id, 1)));
            }
            upgraded.applied(new ClusterCommand.RemoveNode(new NodeId(9)));
            upgraded.applied(new ClusterCommand.RemoveNode(new NodeId(7)));

            assertThat(upgraded.state().highestNodeId()).isEqualTo(version == 4 ? 9 : 4);
        }
    }

    @Test
    void aNodeThatWasRemovedIsRefusedByNameUnlessItBeginsAnew() {
        // Protects volumes from an owner that nobody tells anything: it is out of the log, too.
        cluster.applied(new ClusterCommand.RegisterNode(node(4, 40, "host4", 1)));
        cluster.applied(new ClusterCommand.ReturnNode(node(4, 41, "host4", 1)));
        assertThat(cluster.state().nodes().get(new NodeId(4)).incarnation()).isEqualTo(41);
        cluster.applied(new ClusterCommand.RemoveNode(new NodeId(4)));
        assertThat(
                        cluster.rejected(
                                NOT_FOUND, new ClusterCommand.ReturnNode(node(4, 42, "host4", 1))))
                .contains("node4 was removed", "empty its");
        assertThat(cluster.state().nodes()).doesNotContainKey(new NodeId(4));
        cluster.applied(new ClusterCommand.RegisterNode(node(4, 43, "host4", 1)));
    }

    @Test
    void whatIsSetForANodeStandsWhateverItRegisters() {
        // Protects what an operator has set: a restart must not move a node back to another rack.
        NodeId one = new NodeId(1);
        NodeRecord before = cluster.state().nodes().get(one);
        assertThat(before.weight()).isEqualTo(2 * 1024);
        cluster.applied(
                new ClusterCommand.SetNode(one, OptionalInt.of(7), Optional.of("other-rack")));
        cluster.applied(new ClusterCommand.RegisterNode(node(1, 11, "host1", 1)));
        assertThat(cluster.state().nodes().get(one).weight()).isEqualTo(7);
        assertThat(cluster.state().nodes().get(one).failureDomain()).isEqualTo("other-rack");
        cluster.applied(new ClusterCommand.SetNode(one, OptionalInt.of(0), Optional.empty()));
        assertThat(cluster.state().nodes().get(one).weight()).isEqualTo(1024);
        assertThat(cluster.state().nodes().get(one).failureDomain()).isEqualTo("other-rack");
        cluster.applied(new ClusterCommand.SetNode(one, OptionalInt.empty(), Optional.of("")));
        assertThat(cluster.state().nodes().get(one).failureDomain()).isEqualTo("host1");
        cluster.rejected(
                INVALID, new ClusterCommand.SetNode(one, OptionalInt.of(-1), Optional.empty()));
        cluster.rejected(
                INVALID, new ClusterCommand.SetNode(one, OptionalInt.empty(), Optional.of("a b")));
        cluster.rejected(
                NOT_FOUND,
                new ClusterCommand.SetNode(new NodeId(9), OptionalInt.of(1), Optional.empty()));
    }

    @Test
    void aNodeIsReplacedByAnotherThatCanTakeItsPlace() {
        // Protects an operator from a replacement by nobody; an uncordon ends it altogether.
        NodeId one = new NodeId(1);
        cluster.rejected(INVALID, new ClusterCommand.ReplaceNode(one, one, Fixture.STAMP));
        cluster.rejected(
                NOT_FOUND, new ClusterCommand.ReplaceNode(one, new NodeId(9), Fixture.STAMP));
        cluster.applied(new ClusterCommand.ReplaceNode(one, new NodeId(2), Fixture.STAMP));
        NodeRecord replaced = cluster.state().nodes().get(one);
        assertThat(replaced.adminState()).isEqualTo(AdminState.DRAINING);
        assertThat(replaced.settings().heir()).contains(new NodeId(2));
        cluster.applied(new ClusterCommand.SetAdminState(one, AdminState.ACTIVE, Fixture.STAMP));
        assertThat(cluster.state().nodes().get(one).settings().heir()).isEmpty();
        cluster.applied(
                new ClusterCommand.SetAdminState(
                        new NodeId(2), AdminState.CORDONED, Fixture.STAMP));
        cluster.rejected(
                INVALID, new ClusterCommand.ReplaceNode(one, new NodeId(2), Fixture.STAMP));
    }

    @Test
    void aDeviceBelongsToOneNode() {
        NodeRecord thief = node(4, 40, "host4", 0);
        NodeRecord withDevice = thief.withDeviceBytes(Fixture.devices(1, 1));
        cluster.rejected(EXISTS, new ClusterCommand.RegisterNode(withDevice));
        cluster.rejected(INVALID, new ClusterCommand.RegisterNode(node(4, 40, "no name", 1)));
    }

    @Test
    void poolsAreCheckedBeforeTheyAreMade() {
        Placement good = new Placement(new NodeId(1), nodes(1, 2, 3));
        cluster.rejected(EXISTS, new ClusterCommand.CreatePool("p", 3, 2, List.of(good)));
        cluster.rejected(INVALID, new ClusterCommand.CreatePool("", 3, 2, List.of(good)));
        cluster.rejected(INVALID, new ClusterCommand.CreatePool("q", 3, 2, List.of()));
        cluster.rejected(
                INVALID, new ClusterCommand.CreatePool("q", 3, 2, List.of(good, good, good)));
        cluster.rejected(INVALID, new ClusterCommand.CreatePool("q", 3, 4, List.of(good)));
        cluster.rejected(INVALID, new ClusterCommand.CreatePool("q", 6, 4, List.of(good)));
        cluster.rejected(INVALID, new ClusterCommand.CreatePool("q", 2, 1, List.of(good)));
        Placement stranger = new Placement(new NodeId(9), nodes(1, 9));
        cluster.rejected(INVALID, new ClusterCommand.CreatePool("q", 2, 1, List.of(stranger)));
        Placement outside = new Placement(new NodeId(3), nodes(1, 2));
        cluster.rejected(INVALID, new ClusterCommand.CreatePool("q", 2, 1, List.of(outside)));
        cluster.applied(new ClusterCommand.RegisterNode(node(4, 40, "host3", 1)));
        Placement sameDomain = new Placement(new NodeId(3), nodes(3, 4));
        cluster.rejected(INVALID, new ClusterCommand.CreatePool("q", 2, 1, List.of(sameDomain)));
        assertThat(cluster.applied(new ClusterCommand.CreatePool("q", 3, 2, List.of(good))))
                .isEqualTo(2);
        Pool before = cluster.state().pools().get(2);
        assertThat(before.compression()).isEqualTo(Compression.NONE);
        cluster.applied(new ClusterCommand.CompressPool(2, Compression.LZ4));
        assertThat(cluster.state().pools().get(2))
                .isEqualTo(before.withCompression(Compression.LZ4));
        cluster.rejected(NOT_FOUND, new ClusterCommand.CompressPool(3, Compression.LZ4));
    }

    @Test
    void aPoolGoesOnlyWhenNothingLiesThereAndItsIdNeverComesBack() {
        // Protects volumes, those in the trash too, and new pools from what nodes still have.
        cluster.rejected(NOT_FOUND, new ClusterCommand.DeletePool(2));
        cluster.rejected(IN_USE, new ClusterCommand.DeletePool(1)); // the only one
        Placement place = new Placement(new NodeId(1), nodes(1, 2, 3));
        Command create = new ClusterCommand.CreatePool("q", 3, 2, List.of(place, place));
        cluster.applied(create);
        VolumeId volume = new VolumeId(cluster.applied(cluster.volume("v", -1)));
        cluster.rejected(IN_USE, new ClusterCommand.DeletePool(1));
        Command move = new JobCommand.StartJob(JobKind.MovePool.to(volume, 2, 0), Fixture.STAMP);
        long job = cluster.applied(move);
        cluster.rejected(IN_USE, new ClusterCommand.DeletePool(2));
        cluster.applied(
                new JobCommand.ChangeJob(job, JobCommand.ChangeJob.Wish.CANCEL, Fixture.STAMP));

        Command scrub =
                new JobCommand.StartJob(new JobKind.Scrub(Optional.empty(), true), Fixture.STAMP);
        long scrubbing = cluster.applied(scrub);
        cluster.applied(new ClusterCommand.LimitPool(2, new QosLimits(100, 0, 0)));
        cluster.applied(new ClusterCommand.DeletePool(2));
        assertThat(cluster.state().placementGroups().keySet()).allMatch(pg -> pg.pool() == 1);
        assertThat(cluster.state().qos()).isEqualTo(QosSettings.EMPTY);
        assertThat(cluster.state().isPoolDeleted(2)).isTrue();
        JobRecord left = cluster.state().jobs().all().get(scrubbing);
        assertThat(left.left().size()).isEqualTo(left.total() - 2);
        assertThat(left.done()).isEqualTo(2);
        assertThat(cluster.applied(create)).isEqualTo(3);
        assertThat(cluster.state().isPoolDeleted(3)).isFalse();
        assertThat(cluster.state().isPoolDeleted(4)).isFalse();
    }

    @Test
    void aVolumePromisesMoreOnlyByItsPresentOwnerAndInAnotherLayer() {
        // Protects what was only cached: another owner may not have forced it, and a primary that
        // does not know of the change would go on caching.
        Command create = cluster.volume("v", -1).withDurability(Durability.REPLICATED);
        VolumeId volume = new VolumeId(cluster.applied(create));
        cluster.rejected(STALE, new VolumeCommand.HardenVolume(volume, 2));
        cluster.applied(new VolumeCommand.HardenVolume(volume, 1));
        VolumeRecord hardened = cluster.state().volumes().get(volume);
        assertThat(hardened.traits().durability()).isEqualTo(Durability.SYNC);
        assertThat(hardened.layer()).isEqualTo(2);
        assertThat(CachedWrites.mayBeIn(cluster.state(), hardened.pool())).isFalse();
        cluster.rejected(INVALID, new VolumeCommand.HardenVolume(volume, 1));
        cluster.rejected(NOT_FOUND, new VolumeCommand.HardenVolume(new VolumeId(99), 1));
    }

    @Test
    void volumeIdsAndIdentitiesAreNeverReused() {
        long first = cluster.applied(cluster.volume("v", -1));
        VolumeRecord volume = cluster.state().volumes().get(new VolumeId(first));
        assertThat(volume.accessEpoch()).isEqualTo(1);
        assertThat(volume.ownerIndex()).isEqualTo(cluster.index());
        assertThat(volume.layer()).isEqualTo(1);
        // The identity is what hosts recognize a disk by: it must never change between releases.
        assertThat(volume.identity())
                .isEqualTo(UUID.fromString("0b00ba08-0b15-37d3-924f-037ddaa045c3"));
        cluster.applied(new VolumeCommand.DeleteVolume(new VolumeId(first), 1));
        long second = cluster.applied(cluster.volume("v", -1));
        assertThat(second).isGreaterThan(first);
        assertThat(cluster.state().volumes().get(new VolumeId(second)).identity())
                .isNotEqualTo(volume.identity());
    }

    @Test
    void volumesAreCheckedBeforeTheyAreMade() {
        VolumeCommand.CreateVolume good = cluster.volume("v", -1);
        record Bad(long bytes, int chunk, int block, int base, int lun) {}
        for (Bad bad :
                List.of(
                        new Bad(0, 4 << 20, 512, 0, -1),
                        new Bad(-4096, 4 << 20, 512, 0, -1),
                        new Bad(4095, 4 << 20, 512, 0, -1),
                        new Bad(Long.MAX_VALUE - 4095, 4 << 20, 512, 0, -1),
                        new Bad(4096, 3 << 20, 512, 0, -1),
                        new Bad(4096, 32 << 10, 512, 0, -1),
                        new Bad(4096, 32 << 20, 512, 0, -1),
                        new Bad(4096, Integer.MIN_VALUE, 512, 0, -1),
                        new Bad(4096, 4 << 20, 1024, 0, -1),
                        new Bad(4096, 4 << 20, 512, 4, -1),
                        new Bad(4096, 4 << 20, 512, -1, -1),
                        new Bad(4096, 4 << 20, 512, 0, -2),
                        new Bad(4096, 4 << 20, 512, 0, 16384))) {
            cluster.rejected(
                    INVALID,
                    new VolumeCommand.CreateVolume(
                            "v",
                            "p",
                            bad.bytes,
                            bad.chunk,
                            bad.block,
                            bad.base,
                            good.owner(),
                            bad.lun));
        }
        cluster.rejected(
                NOT_FOUND,
                new VolumeCommand.CreateVolume(
                        "v", "nopool", 4096, 4 << 20, 512, 0, good.owner(), -1));
        cluster.rejected(
                STALE,
                new VolumeCommand.CreateVolume("v", "p", 4096, 4 << 20, 512, 0, process(1, 9), -1));
        cluster.applied(good);
        cluster.rejected(EXISTS, good);
    }

    @Test
    void ownershipMovesByCompareAndSetOnTheAccessEpoch() {
        VolumeId volume = new VolumeId(cluster.applied(cluster.volume("v", -1)));
        assertThat(cluster.applied(new VolumeCommand.TakeOwnership(volume, 1, process(2, 20))))
                .isEqualTo(2);
        VolumeRecord moved = cluster.state().volumes().get(volume);
        assertThat(moved.owner()).isEqualTo(process(2, 20));
        assertThat(moved.accessEpoch()).isEqualTo(2);
        assertThat(moved.ownerIndex()).isEqualTo(cluster.index());
        cluster.rejected(STALE, new VolumeCommand.TakeOwnership(volume, 1, process(3, 30)));
        cluster.rejected(STALE, new VolumeCommand.TakeOwnership(volume, 2, process(3, 31)));
        cluster.rejected(
                NOT_FOUND, new VolumeCommand.TakeOwnership(new VolumeId(99), 1, process(3, 30)));
        cluster.rejected(STALE, new VolumeCommand.DeleteVolume(volume, 1));
        cluster.applied(new VolumeCommand.DeleteVolume(volume, 2));
        cluster.rejected(NOT_FOUND, new VolumeCommand.DeleteVolume(volume, 2));
    }

    @Test
    void aVolumeThatIsToGrowNeverShrinks() {
        // Protects data at the end of a volume, and hosts from a size that no block ends at.
        VolumeId volume = new VolumeId(cluster.applied(cluster.volume("v", -1)));
        VolumeRecord small = cluster.state().volumes().get(volume);
        long bytes = small.bytes();
        cluster.rejected(INVALID, new VolumeCommand.GrowVolume(volume, bytes, bytes - 4096));
        cluster.rejected(INVALID, new VolumeCommand.GrowVolume(volume, bytes, bytes + 512));
        cluster.rejected(INVALID, new VolumeCommand.GrowVolume(volume, bytes, -4096));
        cluster.rejected(
                INVALID,
                new VolumeCommand.GrowVolume(volume, bytes, Limits.VOLUME_BYTES_MAX + 4096));
        cluster.rejected(STALE, new VolumeCommand.GrowVolume(volume, bytes - 4096, bytes + 4096));
        cluster.rejected(NOT_FOUND, new VolumeCommand.GrowVolume(new VolumeId(99), bytes, bytes));
        cluster.applied(new VolumeCommand.GrowVolume(volume, bytes, bytes + 4096));
        cluster.applied(new VolumeCommand.GrowVolume(volume, bytes + 4096, bytes + 4096));
        assertThat(cluster.state().volumes().get(volume)).isEqualTo(small.withBytes(bytes + 4096));
    }

    @Test
    void aMoveByTheOwnerIsToldFromATakeOver() {
        // Protects tickets: only what an owner hands over itself is believed by the next one.
        VolumeId volume = new VolumeId(cluster.applied(cluster.volume("v", -1)));
        VolumeRecord created = cluster.state().volumes().get(volume);
        assertThat(created.former()).isNull();
        assertThat(created.isHandedOver()).isFalse();
        cluster.rejected(STALE, new VolumeCommand.MoveOwnership(volume, 2, process(2, 20)));
        cluster.rejected(STALE, new VolumeCommand.MoveOwnership(volume, 1, process(2, 21)));
        cluster.applied(
                new ClusterCommand.SetAdminState(
                        new io.ashlar.common.NodeId(3),
                        NodeRecord.AdminState.CORDONED,
                        Fixture.STAMP));
        cluster.rejected(STALE, new VolumeCommand.MoveOwnership(volume, 1, process(3, 30)));
        cluster.rejected(
                NOT_FOUND, new VolumeCommand.MoveOwnership(new VolumeId(99), 1, process(2, 20)));
        cluster.applied(new VolumeCommand.MoveOwnership(volume, 1, process(2, 20)));
        VolumeRecord moved = cluster.state().volumes().get(volume);
        assertThat(moved.owner()).isEqualTo(process(2, 20));
        assertThat(moved.accessEpoch()).isEqualTo(2);
        assertThat(moved.former()).isEqualTo(created.owner());
        assertThat(moved.isHandedOver()).isTrue();
        cluster.applied(new VolumeCommand.TakeOwnership(volume, 2, process(1, 10)));
        VolumeRecord taken = cluster.state().volumes().get(volume);
        assertThat(taken.former()).isEqualTo(process(2, 20));
        assertThat(taken.isHandedOver()).isFalse();
    }

    @Test
    void mappingTakesTheLowestFreeLunBesideThoseOfAllHosts() {
        VolumeId a = new VolumeId(cluster.applied(cluster.volume("a", -1)));
        VolumeId b = new VolumeId(cluster.applied(cluster.volume("b", -1)));
        VolumeId everyone = new VolumeId(cluster.applied(cluster.volume("everyone", 0)));
        cluster.rejected(NOT_FOUND, new HostCommand.MapVolume(new Mapping(HOST, a, -1)));
        cluster.applied(new HostCommand.CreateHost(HOST));
        cluster.applied(new HostCommand.CreateHost(HOST));
        assertThat(cluster.applied(new HostCommand.MapVolume(new Mapping(HOST, a, -1))))
                .isEqualTo(1);
        assertThat(cluster.applied(new HostCommand.MapVolume(new Mapping(HOST, a, 1))))
                .isEqualTo(1);
        cluster.rejected(EXISTS, new HostCommand.MapVolume(new Mapping(HOST, a, 2)));
        cluster.rejected(EXISTS, new HostCommand.MapVolume(new Mapping(HOST, b, 1)));
        cluster.rejected(EXISTS, new HostCommand.MapVolume(new Mapping(HOST, b, 0)));
        cluster.rejected(EXISTS, new HostCommand.MapVolume(new Mapping(HOST, everyone, 5)));
        cluster.rejected(INVALID, new HostCommand.MapVolume(new Mapping(HOST, b, 16384)));
        cluster.rejected(
                NOT_FOUND, new HostCommand.MapVolume(new Mapping(HOST, new VolumeId(9), 3)));
        // What every host is to see must be free at each of them.
        assertThat(cluster.rejected(EXISTS, cluster.volume("c", 1))).contains(HOST, "volume a");
        cluster.rejected(EXISTS, cluster.volume("c", 0));
        cluster.applied(cluster.volume("c", 2));
        assertThat(cluster.applied(new HostCommand.MapVolume(new Mapping(HOST, b, -1))))
                .isEqualTo(3);
    }

    @Test
    void hostsGoWhenNothingIsMappedAndMappingsGoWithTheirVolume() {
        VolumeId a = new VolumeId(cluster.applied(cluster.volume("a", -1)));
        VolumeId b = new VolumeId(cluster.applied(cluster.volume("b", -1)));
        cluster.applied(new HostCommand.CreateHost(HOST));
        cluster.applied(new HostCommand.MapVolume(new Mapping(HOST, a, 7)));
        cluster.applied(new HostCommand.MapVolume(new Mapping(HOST, b, 8)));
        cluster.rejected(IN_USE, new HostCommand.DeleteHost(HOST));
        cluster.applied(new VolumeCommand.DeleteVolume(a, 1));
        assertThat(cluster.state().mappings().get(HOST)).containsOnlyKeys(8);
        cluster.applied(new HostCommand.UnmapVolume(HOST, b));
        cluster.rejected(NOT_FOUND, new HostCommand.UnmapVolume(HOST, b));
        assertThat(cluster.state().mappings()).isEmpty();
        cluster.applied(new HostCommand.DeleteHost(HOST));
        cluster.rejected(NOT_FOUND, new HostCommand.DeleteHost(HOST));
        cluster.rejected(INVALID, new HostCommand.CreateHost("with space"));
        cluster.rejected(INVALID, new HostCommand.CreateHost("x".repeat(224)));
    }

    private static Command chap(String initiator, String target) {
        return new HostCommand.SetChap(
                HOST,
                Optional.of(
                        new ChapSecrets(
                                Secret.of(initiator),
                                target.isEmpty()
                                        ? Optional.empty()
                                        : Optional.of(Secret.of(target)))));
    }

    /** Protects hosts from secrets that are none: too short, or the same in both directions. */
    @Test
    void secretsAreCheckedBeforeTheyHold() {
        cluster.rejected(NOT_FOUND, chap("123456789012", ""));
        cluster.applied(new HostCommand.CreateHost(HOST));
        assertThat(cluster.state().hosts().get(HOST).hasSecrets()).isFalse();
        cluster.rejected(INVALID, chap("12345678901", ""));
        cluster.rejected(INVALID, chap("x".repeat(129), ""));
        cluster.rejected(INVALID, chap("with a space in it", ""));
        cluster.rejected(INVALID, chap("123456789012\n", ""));
        cluster.rejected(INVALID, chap("123456789012", "short"));
        cluster.rejected(INVALID, chap("123456789012", "123456789012"));
        cluster.applied(chap("123456789012", ""));
        cluster.applied(chap("123456789012", "210987654321"));
        assertThat(cluster.state().hosts().get(HOST).isMutual()).isTrue();
        // Made known again, it keeps them; forgotten, it does not.
        cluster.applied(new HostCommand.CreateHost(HOST));
        assertThat(cluster.state().hosts().get(HOST).hasSecrets()).isTrue();
        cluster.applied(new HostCommand.DeleteHost(HOST));
        cluster.applied(new HostCommand.CreateHost(HOST));
        assertThat(cluster.state().hosts().get(HOST).hasSecrets()).isFalse();
        cluster.applied(chap("123456789012", ""));
        cluster.applied(new HostCommand.SetChap(HOST, Optional.empty()));
        assertThat(cluster.state().hosts().get(HOST).hasSecrets()).isFalse();
    }

    /** Protects secrets that are set while keys are rotated: the new one must not be undone. */
    @Test
    void sealedSecretsAreReplacedOnlyIfTheyAreStillThere() {
        ClusterKeys keys = ClusterKeys.of(List.of(ClusterKeys.newKey()));
        ChapSecrets secrets = new ChapSecrets(Secret.of("123456789012"), Optional.empty());
        SealedChap one = SealedChap.of(keys, HOST, secrets);
        SealedChap two = SealedChap.of(keys, HOST, secrets);
        cluster.rejected(NOT_FOUND, new HostCommand.SealChap(HOST, one));
        cluster.rejected(NOT_FOUND, new HostCommand.ResealChap(HOST, Optional.empty(), one));
        cluster.applied(new HostCommand.CreateHost(HOST));
        cluster.rejected(STALE, new HostCommand.ResealChap(HOST, Optional.empty(), one));
        cluster.applied(chap("123456789012", ""));
        cluster.applied(new HostCommand.ResealChap(HOST, Optional.empty(), one));
        assertThat(cluster.state().hosts().get(HOST).clear()).isEmpty();
        assertThat(cluster.state().hosts().get(HOST).chap(keys)).contains(secrets);
        assertThat(cluster.state().hosts().get(HOST).chap(ClusterKeys.NONE))
                .contains(ChapSecrets.UNREADABLE);
        cluster.applied(new HostCommand.SealChap(HOST, two));
        cluster.rejected(STALE, new HostCommand.ResealChap(HOST, Optional.of(one), one));
        cluster.applied(new HostCommand.ResealChap(HOST, Optional.of(two), one));
        cluster.applied(new HostCommand.SetChap(HOST, Optional.empty()));
        assertThat(cluster.state().hosts().get(HOST).hasSecrets()).isFalse();
    }

    /** Protects hosts from each other: a name for NVMe means one host, by whatever it is known. */
    @Test
    void hostsHaveNamesForNvme() {
        String nqn = "nqn.2014-08.org.example:one";
        cluster.rejected(NOT_FOUND, new HostCommand.SetNqn(HOST, nqn, true));
        cluster.applied(new HostCommand.CreateHost(HOST));
        cluster.applied(new HostCommand.CreateHost("other"));
        cluster.rejected(
                INVALID, new HostCommand.SetNqn(HOST, "iqn.2014-08.org.example:one", true));
        cluster.applied(new HostCommand.SetNqn(HOST, nqn, true));
        cluster.applied(new HostCommand.SetNqn(HOST, nqn, true));
        assertThat(cluster.state().knownName(nqn)).isEqualTo(HOST);
        cluster.rejected(EXISTS, new HostCommand.SetNqn("other", nqn, true));
        cluster.rejected(EXISTS, new HostCommand.CreateHost(nqn));
        cluster.applied(new HostCommand.SetNqn("other", nqn, false));
        assertThat(cluster.state().knownName(nqn)).isEqualTo(HOST);
        for (int i = 1; i < Limits.NQNS_PER_HOST_MAX; i++) {
            cluster.applied(new HostCommand.SetNqn(HOST, nqn + i, true));
        }
        cluster.rejected(INVALID, new HostCommand.SetNqn(HOST, nqn + "x", true));
        cluster.applied(new HostCommand.SetNqn(HOST, nqn, false));
        assertThat(cluster.state().knownName(nqn)).isEqualTo(nqn);
        cluster.applied(new HostCommand.DeleteHost(HOST));
        assertThat(cluster.state().nqns()).isEmpty();
    }

    /** Protects secrets: neither states nor commands nor refusals print them. */
    @Test
    void nothingPrintsASecret() {
        cluster.applied(new HostCommand.CreateHost(HOST));
        String refusal = cluster.rejected(INVALID, chap("tellnobody-of-this", "and not of this"));
        Command good = chap("tellnobody-of-this", "and-not-of-this");
        cluster.applied(good);
        assertThat(refusal + good + cluster.state() + cluster.state().hosts())
                .contains(HOST)
                .doesNotContain("tellnobody", "of this", "of-this");
    }

    @Test
    void messagesCarryNothingThatATerminalObeys() {
        String message =
                cluster.rejected(
                        NOT_FOUND, new HostCommand.DeleteHost("\u001b[2J" + "y".repeat(5000)));
        assertThat(message).matches("[\\x20-\\x7e]{1,400}");
    }

    @Test
    void statesCannotBeChangedFromOutside() {
        cluster.applied(cluster.volume("v", -1));
        cluster.applied(new HostCommand.CreateHost("h"));
        cluster.applied(new HostCommand.MapVolume(new Mapping("h", new VolumeId(1), -1)));
        ControlState state = cluster.state();
        for (Map<?, ?> map :
                List.of(
                        state.nodes(),
                        state.placementGroups(),
                        state.volumes(),
                        state.hosts(),
                        state.mappings(),
                        state.mappingsOf("h"))) {
            assertThatThrownBy(map::clear).isInstanceOf(UnsupportedOperationException.class);
            assertThatThrownBy(() -> map.values().removeIf(_ -> true))
                    .isInstanceOf(UnsupportedOperationException.class);
        }
    }
}
