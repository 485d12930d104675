package io.ashlar.control.snapshots;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ashlar.common.VolumeId;
import io.ashlar.control.core.ControlException;
import io.ashlar.metadata.snapshots.SnapshotCommand;
import io.ashlar.metadata.volumes.VolumeCommand;
import io.ashlar.metadata.volumes.VolumeRecord;
import io.ashlar.testsupport.FakeMetadata;
import io.ashlar.testsupport.Fixtures;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Protects hosts from contents that somebody had rolled away. */
class SeenThenTest {
    private final FakeMetadata metadata = Fixtures.founded();
    private final VolumeId id = new VolumeId(1);

    @BeforeEach
    void create() {
        metadata.apply(
                new VolumeCommand.CreateVolume(
                        "db",
                        "default",
                        4096,
                        1 << 22,
                        512,
                        0,
                        Fixtures.node(1, 101).process(),
                        -1));
        take("ten", 1_000);
        take("eleven", 1_100);
    }

    private VolumeRecord volume() {
        return metadata.state().volumes().get(id);
    }

    private void take(String name, long second) {
        metadata.apply(
                new SnapshotCommand.TakeSnapshots(
                        List.of(new SnapshotCommand.TakeSnapshots.Part(id, 1)),
                        name,
                        second * 1000));
    }

    private void rollBack(String to, String keep, long second) {
        long layer = volume().layers().snapshotNamed(to).orElseThrow().layer();
        metadata.apply(new SnapshotCommand.RollBack(id, 1, layer, keep, second * 1000));
    }

    private String seen(long second) {
        return RewindTarget.snapshot(volume(), Instant.ofEpochSecond(second)).name();
    }

    private void isRefused(long second) {
        assertThatThrownBy(() -> seen(second)).isInstanceOf(ControlException.class);
    }

    @Test
    void itIsTheNewestUpToThen() {
        isRefused(999);
        assertThat(seen(1_000)).isEqualTo("ten");
        assertThat(seen(1_099)).isEqualTo("ten");
        assertThat(seen(2_000)).isEqualTo("eleven");
    }

    @Test
    void afterARollbackItIsWhatThatWentBackTo() {
        rollBack("ten", "bad", 1_200);
        assertThat(seen(1_150)).isEqualTo("eleven");
        assertThat(seen(1_250)).isEqualTo("ten");
        take("thirteen", 1_300);
        assertThat(seen(1_250)).isEqualTo("ten");
        assertThat(seen(1_350)).isEqualTo("thirteen");
        rollBack("bad", "good", 1_400);
        assertThat(seen(1_450)).isEqualTo("bad");
        assertThat(seen(1_350)).isEqualTo("thirteen");
    }

    /** Without the snapshot that a rollback kept nobody knows when it was. */
    @Test
    void whatCannotBeToldIsRefused() {
        rollBack("ten", "bad", 1_200);
        metadata.apply(new SnapshotCommand.DeleteSnapshot(id, 3));
        isRefused(1_250);
        assertThat(seen(1_050)).isEqualTo("ten");
        metadata.apply(new SnapshotCommand.DeleteSnapshot(id, 2));
        assertThat(seen(1_250)).isEqualTo("ten");
        metadata.apply(new SnapshotCommand.FormatVolume(id, 1, volume().layer()));
        isRefused(1_250);
    }
}
