package io.ashlar.http.routes.layouts;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.api.Schemas;
import io.ashlar.chunkstore.DeviceException;
import io.ashlar.common.DeviceId;
import io.ashlar.common.NodeId;
import io.ashlar.common.VolumeId;
import io.ashlar.control.core.LocalDevice;
import io.ashlar.http.routes.ApiFixture;
import io.ashlar.metadata.cluster.ClusterCommand;
import io.ashlar.metadata.cluster.ClusterCommand.ReconfigureGroup.Change;
import io.ashlar.metadata.cluster.GroupDamage;
import io.ashlar.metadata.cluster.Member;
import io.ashlar.metadata.cluster.PgConfig;
import io.ashlar.testsupport.Fixtures;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A failed device is formatted only while other replicas work, whatever the members are. */
class DeviceReplacementTest extends ApiFixture {
    private static final DeviceId FAILED = new DeviceId(new UUID(1, 2));
    private static final String REPLACE = "/v1/nodes/1/devices/" + FAILED + "/replace";

    @BeforeEach
    void failTheDevice() {
        localDevices.add(
                new LocalDevice(
                        FAILED,
                        Path.of("/srv/disk1"),
                        Optional.empty(),
                        Optional.of("its index is missing"),
                        Optional.of(Path.of("/srv/index")),
                        Optional.empty()));
        restartWithoutDevice(1);
    }

    private void restartWithoutDevice(int node) {
        metadata.apply(
                new ClusterCommand.ReturnNode(
                        Fixtures.node(node, 100 + node).withDeviceBytes(new LinkedHashMap<>())));
    }

    private void removeFirstNode(PgConfig group) {
        Member second = group.members().get(new NodeId(2));
        Member primary = group.members().get(group.primary());
        boolean leads = group.primary().value() == 1;
        metadata.apply(
                new ClusterCommand.ReconfigureGroup(
                        group.id(),
                        group.epoch(),
                        (leads ? second : primary).process(),
                        leads
                                ? new Change.Petition()
                                : new Change.Remove(new TreeSet<>(Set.of(new NodeId(1))))));
    }

    private void failTheOtherDevices() {
        restartWithoutDevice(2);
        restartWithoutDevice(3);
    }

    private String remedy() {
        return get("/v1/health", Schemas.HealthReport.class).conditions().stream()
                .filter(condition -> condition.subject().equals("device/" + FAILED))
                .findFirst()
                .orElseThrow()
                .remedy();
    }

    private void assertRefused() {
        assertThat(failure(send("POST", REPLACE, "{}"), 409).code()).isEqualTo("last_copy");
        assertThat(replaced).isEmpty();
        assertThat(remedy()).doesNotContain("ashlar device replace");
    }

    @Test
    void oneWorkingReplicaIsEnough() {
        restartWithoutDevice(2);
        assertThat(remedy())
                .containsSubsequence(
                        "if its disk is not mounted", "ashlar device replace 1 " + FAILED);
        assertThat(send("POST", REPLACE, "{}").status()).isEqualTo(200);
        assertThat(replaced).containsExactly(Map.entry(FAILED, false));
    }

    @Test
    void membersOnFailedDevicesDoNotCount() {
        failTheOtherDevices();
        assertRefused();
    }

    @Test
    void membersOnNodesThatAreDownDoNotCount() {
        down.addAll(List.of(2, 3));
        assertRefused();
    }

    /** A recovery can use a stale replica. */
    @Test
    void aFormerMemberIsKeptWhileItsGroupHasNoWorkingReplica() {
        for (PgConfig group : metadata.state().placementGroups().values()) {
            removeFirstNode(group);
        }
        assertThat(metadata.state().placementGroups().values())
                .noneMatch(group -> group.members().containsKey(new NodeId(1)));
        failTheOtherDevices();
        assertRefused();
    }

    /** It may have the only correct copy of blocks whose replicas differ, even after a rebuild. */
    @Test
    void aDryRunBeforeTheSwapSaysToKeepTheOldDisk() {
        replacementCheck =
                () -> {
                    throw new DeviceException("the directory is not mounted; mount a new disk");
                };
        assertThat(failure(query("POST", REPLACE, "dryRun=true", "{}"), 409).message())
                .contains("can be replaced", "keep the old disk until the cluster is healthy");
    }

    @Test
    void aDeviceIsReplacedWhileReplicasDiffer() {
        var blocks =
                new GroupDamage.Range(
                        GroupDamage.Kind.DIFFERING, new VolumeId(1), 0, 1, 1, true, 0);
        var damage = new GroupDamage(List.of(blocks), false, List.of());
        for (PgConfig group : metadata.state().placementGroups().values()) {
            metadata.apply(
                    new ClusterCommand.ReportDamage(group.id(), group.primaryEpoch(), damage));
        }
        assertThat(send("POST", REPLACE, "{}").status()).isEqualTo(200);
    }

    @Test
    void aForcedReplacementKeepsTheFiles() {
        failTheOtherDevices();
        assertThat(send("POST", REPLACE, "{\"force\": true}").status()).isEqualTo(200);
        assertThat(replaced).containsExactly(Map.entry(FAILED, true));
    }
}
