package io.ashlar.metadata.wire;

import static io.ashlar.metadata.machine.Tenants.GIB;
import static io.ashlar.metadata.machine.Tenants.request;
import static io.ashlar.metadata.machine.Tenants.volume;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ashlar.common.VolumeId;
import io.ashlar.common.data.WireFormatException;
import io.ashlar.metadata.access.AccessCommand;
import io.ashlar.metadata.hosts.HostCommand;
import io.ashlar.metadata.hosts.HostRecord;
import io.ashlar.metadata.machine.Tenants;
import io.ashlar.metadata.model.Limits;
import io.ashlar.metadata.model.Outcome;
import io.ashlar.metadata.model.SessionImage;
import io.ashlar.metadata.state.ControlState;
import io.ashlar.metadata.volumes.SnapshotRecord;
import io.ashlar.metadata.volumes.VolumeCommand;
import io.ashlar.metadata.volumes.VolumeLayers;
import io.ashlar.metadata.volumes.VolumeRecord;
import io.ashlar.metadata.wire.SnapshotCodec.Snapshot;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;
import org.junit.jupiter.api.Test;

/** A snapshot decodes whatever the rules of any format version, or a recovery, have produced. */
class SnapshotLimitsTest {
    private static final SessionImage NO_SESSIONS = new SessionImage(0, new TreeMap<>());

    @Test
    void aRequestOfMoreStepsThanVersion3AllowsDecodes() {
        var tenants = new Tenants(1);
        for (int step = 0; step <= Limits.STEPS_PER_REQUEST_MAX; step++) {
            tenants.cluster.applied(
                    new AccessCommand.Administer(
                            request("root", "k", step), new HostCommand.CreateHost("h")));
        }
        Tenants.assertRoundTrip(tenants.state());
    }

    @Test
    void aRejectionOfWideCharactersDecodes() {
        assertRejectionRoundTrip(2, "\u20ac".repeat(340));
        assertRejectionRoundTrip(3, "\u20ac".repeat(340));
        // The message is truncated within or between pairs.
        assertRejectionRoundTrip(3, "\ud83d\ude00".repeat(250));
        assertRejectionRoundTrip(3, "x" + "\ud83d\ude00".repeat(250));
    }

    private static void assertRejectionRoundTrip(int format, String text) {
        var tenants = new Tenants(format);
        VolumeId volume = tenants.created(volume("db", GIB));
        Outcome outcome =
                tenants.cluster.apply(new VolumeCommand.RenameVolume(volume, text, "other"));
        assertThat(outcome).isInstanceOf(Outcome.Rejected.class);
        var session = new SessionImage.Session(1, 1, new TreeMap<>(Map.of(1L, outcome)));
        var snapshot =
                new Snapshot(
                        tenants.state(),
                        new SessionImage(0, new TreeMap<>(Map.of(new UUID(1, 1), session))));
        ByteBuf bytes = Unpooled.buffer();
        SnapshotCodec.write(bytes, snapshot);
        assertThat(SnapshotCodec.read(bytes)).isEqualTo(snapshot);
    }

    @Test
    void moreSnapshotsThanTheRulesAllowDecode() {
        // A recovery adds one for each layer that the state does not know.
        var tenants = new Tenants(1);
        VolumeId id = tenants.created(volume("db", GIB));
        VolumeRecord volume = tenants.state().volumes().get(id);
        var snapshots = new TreeMap<Long, SnapshotRecord>();
        for (long layer = 1; layer <= Limits.SNAPSHOTS_MAX + 1; layer++) {
            snapshots.put(
                    layer, new SnapshotRecord("s" + layer, layer, 1, List.of(), GIB, 5, false));
        }
        Tenants.assertRoundTrip(
                tenants.state()
                        .withVolume(
                                volume.withLayers(
                                        new VolumeLayers(
                                                snapshots.lastKey() + 1,
                                                1,
                                                List.of(),
                                                snapshots))));
    }

    @Test
    void aSnapshotThatWouldNotRestoreItsStateIsRefused() {
        ControlState state = new Tenants(2).state();
        assertThat(SnapshotCodec.encodeVerified(new Snapshot(state, NO_SESSIONS))).isNotEmpty();
        ControlState undecodable =
                state.withProjects(
                        state.projects().withHosts(new TreeMap<>(Map.of("h", "missing"))));
        ControlState unencodable = state.withHost(new HostRecord("h".repeat(2000)));
        ControlState newest = SnapshotHistory.ofVersion(SnapshotHistory.NEWEST).state();
        ControlState lossy = newest.withVersions(newest.versions().withActive(5));
        for (ControlState bad : List.of(undecodable, unencodable, lossy)) {
            assertThatThrownBy(() -> SnapshotCodec.encodeVerified(new Snapshot(bad, NO_SESSIONS)))
                    .isInstanceOf(WireFormatException.class);
        }
    }
}
