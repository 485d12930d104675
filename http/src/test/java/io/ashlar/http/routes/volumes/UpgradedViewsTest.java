package io.ashlar.http.routes.volumes;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.api.Schemas;
import io.ashlar.common.NodeId;
import io.ashlar.common.time.BootTimeClock;
import io.ashlar.common.version.Build;
import io.ashlar.http.routes.ApiFixture;
import io.ashlar.metadata.cluster.ClusterCommand;
import io.ashlar.metadata.hosts.HostCommand;
import io.ashlar.testsupport.ManualShard;
import io.ashlar.volume.AssociationId;
import io.ashlar.volume.views.ReportedSession;
import io.ashlar.volume.views.ViewReporter;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A session that is open at the finalize may belong to a device that an earlier one has made. */
class UpgradedViewsTest extends ApiFixture {
    private static final String HOST = "iqn.2027-01.test:a";

    @Test
    void anIdleHostIsTakenToUseTheAnyHostVolumes() {
        createBeforeTheFinalize();
        var node = new NodeId(1);
        var shard = new ManualShard();
        var reporter =
                new ViewReporter(
                        metadata.state().nodes().get(node).process(),
                        new BootTimeClock(),
                        shard,
                        metadata,
                        TreeSet::new,
                        () -> {});
        reporter.onOpened(
                new ReportedSession(
                        new AssociationId(HOST, HOST + ",i,0x00023d000001", node), () -> {}));

        metadata.activate(6);
        reporter.onTimer();
        shard.run();

        Schemas.Failure refusal =
                failure(send("POST", "/v1/volumes/db/snapshots/monday/rollback", "{}"), 409);
        assertThat(refusal.message()).contains(HOST);
    }

    @Test
    void aDisconnectedHostMayHaveUsedTheAnyHostVolumes() {
        createBeforeTheFinalize();
        finalizeUpgrade();
        String rollback = "/v1/volumes/db/snapshots/monday/rollback";
        assertThat(failure(send("POST", rollback, "{}"), 409).remedy())
                .contains("upgrade finalize");
        succeed("POST", "volumes/db/snapshots/monday/rollback?assumeDetached=true", "{}");
        succeed("POST", "volumes/db/snapshots/monday/rollback", "{}");
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aFencedHostThatWasNotSeenSinceIsNotDeleted(boolean isFencedFirst) {
        createBeforeTheFinalize();
        metadata.apply(new HostCommand.CreateHost(HOST));
        var fence = new HostCommand.FenceHost(HOST, true);
        if (isFencedFirst) {
            metadata.apply(fence);
        }
        finalizeUpgrade();
        metadata.apply(fence);
        assertThat(failure(send("DELETE", "/v1/hosts/" + HOST, ""), 409).code())
                .isEqualTo("stale_view");
    }

    private void createBeforeTheFinalize() {
        metadata.activate(5);
        succeed("POST", "volumes", "{'name': 'db', 'size': '1MiB', 'anyHost': true}");
        succeed("POST", "snapshots", "{'name': 'monday', 'volumes': ['db']}");
    }

    private void finalizeUpgrade() {
        metadata.state()
                .nodes()
                .values()
                .forEach(node ->
                        metadata.apply(
                                new ClusterCommand.Announce(
                                        new ClusterCommand.RegisterNode(node), Build.CURRENT)));
        metadata.apply(new ClusterCommand.FinalizeUpgrade(6));
    }
}
