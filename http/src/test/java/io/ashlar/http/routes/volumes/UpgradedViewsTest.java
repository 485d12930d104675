package io.ashlar.http.routes.volumes;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.api.Schemas;
import io.ashlar.common.NodeId;
import io.ashlar.common.time.BootTimeClock;
import io.ashlar.http.routes.ApiFixture;
import io.ashlar.testsupport.ManualShard;
import io.ashlar.volume.AssociationId;
import io.ashlar.volume.views.ReportedSession;
import io.ashlar.volume.views.ViewReporter;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

/** A session that is open at the finalize may belong to a device that an earlier one has made. */
class UpgradedViewsTest extends ApiFixture {
    private static final String HOST = "iqn.2027-01.test:a";

    @Test
    void anIdleHostIsTakenToUseTheAnyHostVolumes() {
        metadata.activate(5);
        succeed("POST", "volumes", "{'name': 'db', 'size': '1MiB', 'anyHost': true}");
        succeed("POST", "snapshots", "{'name': 'monday', 'volumes': ['db']}");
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
}
