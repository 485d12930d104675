package io.ashlar.metadata.machine;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.common.VolumeId;
import io.ashlar.metadata.hosts.HostCommand;
import io.ashlar.metadata.hosts.Mapping;
import io.ashlar.metadata.model.Limits;
import io.ashlar.metadata.model.Outcome.Reason;
import io.ashlar.metadata.volumes.VolumeCommand;
import io.ashlar.metadata.volumes.VolumeRecord;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

class TrashRulesTest {
    private final Fixture cluster = Fixture.withPool();
    private final VolumeId volume = create("db", -1);

    private VolumeId create(String name, int lun) {
        return new VolumeId(cluster.applied(cluster.volume(name, lun)));
    }

    private VolumeRecord record(VolumeId id) {
        return cluster.state().volumes().get(id);
    }

    /** Protects hosts and data: nobody sees it any more, and it is what it was. */
    @Test
    void aVolumeInTheTrashKeepsItsDataAndLosesItsMappings() {
        cluster.applied(new HostCommand.CreateHost("h"));
        cluster.applied(new HostCommand.CreateHostGroup("g"));
        cluster.applied(new HostCommand.MapVolume(new Mapping("h", volume, 1)));
        cluster.applied(new HostCommand.MapVolumeToGroup("g", volume, 2));
        cluster.rejected(Reason.STALE, new VolumeCommand.TrashVolume(volume, 9, 5));
        cluster.applied(new VolumeCommand.TrashVolume(volume, 1, 5));
        assertThat(cluster.state().mappings()).isEmpty();
        assertThat(cluster.state().hostGroups().get("g").volumes()).isEmpty();
        assertThat(record(volume).owner()).isEqualTo(Fixture.process(1, 10));
        assertThat(cluster.state().volumeNamed("db")).isEmpty();
        cluster.rejected(Reason.STALE, new VolumeCommand.TrashVolume(volume, 1, 5));
        assertThat(
                        cluster.rejected(
                                Reason.STALE,
                                new HostCommand.MapVolume(new Mapping("h", volume, 1))))
                .contains("restore it first");
        cluster.rejected(Reason.STALE, new HostCommand.MapVolumeToGroup("g", volume, 2));
    }

    /** Protects a name from two volumes, and a restored one from being left without any. */
    @Test
    void aRestoredVolumeNeedsAFreeName() {
        cluster.applied(new VolumeCommand.TrashVolume(volume, 1, 5));
        VolumeId heir = create("db", -1);
        cluster.rejected(Reason.EXISTS, new VolumeCommand.RestoreVolume(volume, "db"));
        cluster.rejected(Reason.INVALID, new VolumeCommand.RestoreVolume(volume, "no name"));
        cluster.applied(new VolumeCommand.RestoreVolume(volume, "old"));
        assertThat(record(volume).name()).isEqualTo("old");
        assertThat(record(volume).isTrashed()).isFalse();
        cluster.rejected(Reason.STALE, new VolumeCommand.RestoreVolume(heir, "other"));
    }

    /** Protects hosts from a LUN with two meanings. */
    @Test
    void theLunForEveryHostComesBackIfItIsFree() {
        VolumeId open = create("open", 4);
        cluster.applied(new VolumeCommand.TrashVolume(open, 1, 5));
        assertThat(record(open).anyHostLun()).isEqualTo(-1);
        cluster.applied(new VolumeCommand.RestoreVolume(open, "open"));
        assertThat(record(open).anyHostLun()).isEqualTo(4);
        cluster.applied(new VolumeCommand.TrashVolume(open, 1, 6));
        create("other", 4);
        cluster.applied(new VolumeCommand.RestoreVolume(open, "open"));
        assertThat(record(open).anyHostLun()).isEqualTo(-1);
    }

    /** Protects hosts from having to be given a volume anew that was deleted by mistake. */
    @Test
    void whoSawARestoredVolumeSeesItAgainIfTheLunIsFree() {
        for (String host : List.of("a", "b", "gone")) {
            cluster.applied(new HostCommand.CreateHost(host));
            cluster.applied(new HostCommand.MapVolume(new Mapping(host, volume, 7)));
        }
        cluster.applied(new HostCommand.CreateHostGroup("g"));
        cluster.applied(new HostCommand.MapVolumeToGroup("g", volume, 3));
        cluster.applied(new VolumeCommand.TrashVolume(volume, 1, 5));
        cluster.applied(new HostCommand.DeleteHost("gone"));
        cluster.applied(new HostCommand.MapVolume(new Mapping("b", create("other", -1), 7)));
        cluster.applied(new VolumeCommand.RestoreVolume(volume, "db"));
        assertThat(cluster.state().mappings().get("a").get(7).volume()).isEqualTo(volume);
        assertThat(cluster.state().mappings().get("b").values())
                .noneMatch(mapping -> mapping.volume().equals(volume));
        assertThat(cluster.state().mappings()).containsOnlyKeys("a", "b");
        assertThat(cluster.state().hostGroups().get("g").volumes()).containsEntry(3, volume);
    }

    /** Protects a volume that was restored from an end that was meant for it before. */
    @Test
    void onlyWhatIsStillInTheTrashIsPurged() {
        cluster.rejected(Reason.STALE, new VolumeCommand.PurgeVolume(volume, 5));
        cluster.applied(new VolumeCommand.TrashVolume(volume, 1, 5));
        cluster.applied(new VolumeCommand.RestoreVolume(volume, "db"));
        cluster.applied(new VolumeCommand.TrashVolume(volume, 1, 6));
        cluster.rejected(Reason.STALE, new VolumeCommand.PurgeVolume(volume, 5));
        cluster.applied(new VolumeCommand.PurgeVolume(volume, 6));
        assertThat(record(volume)).isNull();
        cluster.rejected(Reason.NOT_FOUND, new VolumeCommand.PurgeVolume(volume, 6));
    }

    /**
     * Protects volumes from time that is counted twice, or that passed before they were deleted.
     */
    @Test
    void timeIsCountedOnceAndOnlyOfWhatIsAsItWasSeen() {
        cluster.applied(new VolumeCommand.TrashVolume(volume, 1, 5));
        long all = cluster.state().settings().trash().toMillis();
        age(volume, 5, all, all - 10);
        age(volume, 5, all, all - 10);
        age(volume, 5, all - 10, all);
        age(volume, 6, all - 10, 0);
        age(volume, 5, all - 10, -1);
        assertThat(leftMillis()).isEqualTo(all - 10);
        cluster.applied(new VolumeCommand.RestoreVolume(volume, "db"));
        age(volume, 5, all - 10, 0);
        cluster.applied(new VolumeCommand.TrashVolume(volume, 1, 5));
        assertThat(leftMillis()).isEqualTo(all);
    }

    private void age(VolumeId id, long millis, long expected, long left) {
        cluster.applied(
                new VolumeCommand.AgeTrash(
                        List.of(new VolumeCommand.AgeTrash.Part(id, millis, expected, left))));
    }

    private long leftMillis() {
        return record(volume).traits().trashed().orElseThrow().leftMillis();
    }

    /** Protects hosts from a rename, which they must not notice, and names from being doubled. */
    @Test
    void aRenamedVolumeIsTheSame() {
        create("taken", -1);
        var identity = record(volume).identity();
        cluster.rejected(Reason.EXISTS, new VolumeCommand.RenameVolume(volume, "db", "taken"));
        cluster.rejected(Reason.STALE, new VolumeCommand.RenameVolume(volume, "other", "new"));
        cluster.rejected(Reason.INVALID, new VolumeCommand.RenameVolume(volume, "db", ""));
        cluster.applied(new VolumeCommand.RenameVolume(volume, "db", "new"));
        cluster.applied(new VolumeCommand.RenameVolume(volume, "new", "new"));
        assertThat(record(volume).name()).isEqualTo("new");
        assertThat(record(volume).identity()).isEqualTo(identity);
    }

    /** Protects the state from labels without end, and terminals from odd ones. */
    @Test
    void labelsAreSetAndRemoved() {
        var none = Collections.<String>emptySortedSet();
        cluster.applied(
                new VolumeCommand.LabelVolume(
                        volume, new TreeMap<>(Map.of("tier", "gold", "app", "")), none));
        cluster.applied(
                new VolumeCommand.LabelVolume(
                        volume,
                        new TreeMap<>(Map.of("tier", "tin")),
                        new TreeSet<>(List.of("app", "unknown"))));
        assertThat(record(volume).traits().labels()).isEqualTo(Map.of("tier", "tin"));
        for (var bad : List.of(Map.of("a b", "x"), Map.of("a", "x y"), Map.of("", ""))) {
            cluster.rejected(
                    Reason.INVALID,
                    new VolumeCommand.LabelVolume(volume, new TreeMap<>(bad), none));
        }
        TreeMap<String, String> many = new TreeMap<>();
        for (int i = 0; i <= Limits.LABELS_PER_VOLUME_MAX; i++) {
            many.put("k" + i, "v");
        }
        cluster.rejected(Reason.INVALID, new VolumeCommand.LabelVolume(volume, many, none));
    }
}
