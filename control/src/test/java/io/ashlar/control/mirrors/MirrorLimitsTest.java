package io.ashlar.control.mirrors;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.common.VolumeId;
import io.ashlar.metadata.mirrors.Mirror;
import io.ashlar.metadata.mirrors.MirrorChange;
import io.ashlar.metadata.mirrors.MirrorCommand;
import io.ashlar.metadata.mirrors.MirrorLimits;
import io.ashlar.metadata.mirrors.MirrorPeer;
import io.ashlar.metadata.model.Limits;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import org.junit.jupiter.api.Test;

/** No repeated or oversized command lets a mirror's state grow without a bound. */
class MirrorLimitsTest {
    private final ModelCluster cluster = new ModelCluster(6);
    private long counter;

    private UUID newId() {
        return new UUID(0, ++counter);
    }

    private void create(boolean isSource) {
        var volumes = new TreeMap<VolumeId, UUID>();
        if (isSource) {
            cluster.apply(ModelCluster.creation("db", ModelCluster.BLOCK));
            volumes.put(cluster.state.volumes().lastKey(), newId());
        }
        assertThat(
                        cluster.apply(
                                new MirrorCommand.CreateMirror(
                                        "m",
                                        ModelCluster.MIRROR,
                                        "other",
                                        volumes,
                                        "default",
                                        new Mirror.Settings(10, 0, false))))
                .isTrue();
    }

    private void accept(MirrorChange change) {
        assertThat(cluster.change(0, change)).as("%s", change).isTrue();
    }

    private boolean addCopy() {
        return cluster.change(
                0,
                new MirrorChange.AddCopy(
                        newId(), ModelCluster.creation("v" + counter, ModelCluster.BLOCK)));
    }

    /** Of the newest copy alone. */
    private UUID begin() {
        UUID stream = newId();
        accept(
                new MirrorChange.Begin(
                        new Mirror.Transfer(
                                stream, newId(), 1, Optional.empty(), Mirror.Cursor.START),
                        new TreeMap<>(
                                Map.of(
                                        cluster.state.volumes().lastKey(),
                                        (long) ModelCluster.BLOCK)),
                        new TreeSet<>()));
        return stream;
    }

    @Test
    void repeatedResyncsKeepTheirSnapshotsButNotTheirPoints() {
        create(true);
        for (int i = 0; i < 50; i++) {
            accept(new MirrorChange.Resync(newId(), i));
            accept(new MirrorChange.Promote(Mirror.Role.DESTINATION));
        }
        assertThat(cluster.mirror().points()).hasSize(Limits.MIRROR_POINTS_MAX + 1);
        assertThat(cluster.state.volumes().lastEntry().getValue().layers().snapshots()).hasSize(50);
    }

    @Test
    void supersededRequestsAreBounded() {
        create(true);
        for (int i = 0; i < MirrorLimits.REQUESTED_MAX; i++) {
            UUID point = newId();
            accept(new MirrorChange.TakePoint(point, i));
            cluster.change(0, new MirrorChange.Supersede(point));
        }
        assertThat(cluster.change(0, new MirrorChange.TakePoint(newId(), 0))).isFalse();
        assertThat(
                        cluster.change(
                                cluster.mirror().revision(),
                                new MirrorChange.TakePoint(newId(), 0)))
                .isTrue();
    }

    @Test
    void copiesAreBoundedAndUnusedOnesAreDeleted() {
        create(false);
        for (int i = 0; i < MirrorLimits.MEMBERS_MAX; i++) {
            assertThat(addCopy()).isTrue();
        }
        assertThat(addCopy()).isFalse();
        begin();
        assertThat(cluster.state.volumes()).hasSize(1);
    }

    @Test
    void formerCopiesAreBounded() {
        create(false);
        for (int i = 0; i < MirrorLimits.FORMER_COPIES_MAX + 5; i++) {
            addCopy();
            accept(new MirrorChange.Finish(begin(), 0));
        }
        assertThat(cluster.mirror().extras().formerCopies())
                .hasSize(MirrorLimits.FORMER_COPIES_MAX);
    }

    @Test
    void textsAreBounded() {
        create(true);
        String text = "x".repeat(MirrorLimits.TEXT_MAX + 1);
        assertThat(cluster.change(0, new MirrorChange.Note(new Mirror.Problems(false, "", text))))
                .isFalse();
        var invitation = Optional.of(new MirrorPeer.Invitation(text, 1));
        assertThat(
                        cluster.apply(
                                new MirrorCommand.SetMirrorPeer(
                                        new MirrorPeer("new", invitation, Optional.empty()),
                                        Optional.empty())))
                .isFalse();
    }
}
