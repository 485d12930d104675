package io.ashlar.metadata.machine;

import static io.ashlar.metadata.machine.Tenants.ANY;
import static io.ashlar.metadata.machine.Tenants.GIB;
import static io.ashlar.metadata.machine.Tenants.acme;
import static io.ashlar.metadata.machine.Tenants.snapshot;
import static io.ashlar.metadata.machine.Tenants.volume;
import static io.ashlar.metadata.model.Outcome.Reason.QUOTA;
import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.common.VolumeId;
import io.ashlar.metadata.backups.BackupCommand;
import io.ashlar.metadata.mirrors.Mirror;
import io.ashlar.metadata.mirrors.MirrorChange;
import io.ashlar.metadata.mirrors.MirrorCommand;
import io.ashlar.metadata.model.Command;
import io.ashlar.metadata.projects.ProjectAmounts;
import io.ashlar.metadata.projects.ProjectCommand;
import io.ashlar.metadata.snapshots.SnapshotCommand;
import io.ashlar.metadata.state.ProjectUsage;
import io.ashlar.metadata.volumes.VolumeCommand;
import io.ashlar.metadata.wire.BackupSamples;
import io.ashlar.metadata.wire.MirrorSamples;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What counts against a project's quotas from format version 3 on. */
class ProjectQuotasTest {
    private final Tenants tenants = new Tenants(3);
    private final Fixture cluster = tenants.cluster;

    private void quotas(long bytes, long snapshots) {
        cluster.applied(
                new ProjectCommand.SetQuotas(
                        "acme", new ProjectAmounts(bytes, ANY, snapshots, ANY)));
    }

    private static Command shrink(VolumeId volume, long from, long to) {
        return acme(new VolumeCommand.ShrinkVolume(volume, 1, from, to, "", 5));
    }

    @Test
    void shrinkingFreesNothingThatASnapshotHolds() {
        quotas(100 * GIB, ANY);
        VolumeId volume = tenants.created(acme(volume("db", 100 * GIB)));
        long layer = tenants.takeSnapshot("acme", volume, "s");
        cluster.applied(shrink(volume, 100 * GIB, GIB));
        assertThat(cluster.rejected(QUOTA, acme(volume("next", GIB))))
                .contains("snapshots from before a shrink");
        cluster.applied(acme(new VolumeCommand.GrowVolume(volume, GIB, 2 * GIB)));
        cluster.applied(acme(new SnapshotCommand.DeleteSnapshot(volume, layer)));
        cluster.applied(acme(volume("next", 98 * GIB)));
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void deletingAShrunkVolumeFreesNothingThatASnapshotHolds(boolean usesTrash) {
        quotas(100 * GIB, ANY);
        for (int i = 0; i < 2; i++) {
            VolumeId volume = tenants.created(acme(volume("db", 100 * GIB)));
            tenants.takeSnapshot("acme", volume, "s");
            cluster.applied(shrink(volume, 100 * GIB, GIB));
            cluster.applied(
                    acme(
                            usesTrash
                                    ? new VolumeCommand.TrashVolume(volume, 1, 5)
                                    : new VolumeCommand.DeferVolumeDeletion(volume, 1, 5)));
        }
        assertThat(cluster.rejected(QUOTA, acme(volume("db", GIB))))
                .contains("twice its quota")
                .doesNotContain("clones");
    }

    @Test
    void formatVersion2CountsAsReleased() {
        var old = new Tenants(2);
        old.cluster.applied(
                new ProjectCommand.SetQuotas("acme", new ProjectAmounts(100 * GIB, ANY, ANY, ANY)));
        VolumeId volume = old.created(acme(volume("db", 100 * GIB)));
        old.takeSnapshot("acme", volume, "s");
        old.cluster.applied(shrink(volume, 100 * GIB, GIB));
        VolumeId next = old.created(acme(volume("next", 99 * GIB)));

        old.finalizeUpgrade();
        assertThat(ProjectUsage.of(old.state()).get("acme").live().bytes()).isEqualTo(199 * GIB);
        old.takeSnapshot("acme", next, "s");
        old.cluster.applied(acme(new VolumeCommand.TrashVolume(next, 1, 5)));
    }

    @Test
    void theSnapshotQuotaDoesNotBlockABackup() {
        quotas(ANY, 0);
        VolumeId volume = tenants.created(acme(volume("db", GIB)));
        cluster.applied(
                new BackupCommand.SetBackupRepository(BackupSamples.REPOSITORY, Optional.empty()));
        cluster.applied(BackupSamples.policy(volume));
        long revision = cluster.state().backups().policies().get("nightly").revision();
        cluster.applied(
                new BackupCommand.BeginBackup(
                        BackupSamples.status(revision), snapshot(volume, "backup")));
        cluster.rejected(QUOTA, acme(snapshot(volume, "own")));
    }

    @Test
    void theSnapshotQuotaDoesNotBlockAMirrorPoint() {
        quotas(ANY, 0);
        VolumeId volume = tenants.created(acme(volume("db", GIB)));
        UUID id = new UUID(1, 2);
        var peer = MirrorSamples.book(volume).peers().firstEntry().getValue();
        cluster.applied(new MirrorCommand.SetMirrorPeer(peer, Optional.empty()));
        cluster.applied(
                new MirrorCommand.CreateMirror(
                        "m",
                        id,
                        peer.name(),
                        new TreeMap<>(Map.of(volume, id)),
                        "p",
                        new Mirror.Settings(60, 0, false)));
        cluster.applied(
                new MirrorCommand.ChangeMirror(
                        id,
                        0,
                        new TreeMap<>(Map.of(volume, 1L)),
                        new MirrorChange.TakePoint(new UUID(3, 4), 5)));
        cluster.rejected(QUOTA, acme(snapshot(volume, "own")));
    }
}
