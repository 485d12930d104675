package io.ashlar.control.mirrors;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.common.VolumeId;
import io.ashlar.metadata.mirrors.Mirror;
import io.ashlar.metadata.mirrors.MirrorAttributes;
import io.ashlar.metadata.mirrors.MirrorChange;
import io.ashlar.metadata.mirrors.MirrorCommand;
import io.ashlar.metadata.mirrors.MirrorIncoming;
import io.ashlar.metadata.model.QosLimits;
import io.ashlar.metadata.projects.ProjectCommand;
import io.ashlar.metadata.volumes.VolumeCommand;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import org.junit.jupiter.api.Test;

/** The attributes that a point gives to the copies. */
class MirrorAttributesTest {
    private static final String NAME = ModelCluster.PROJECT + ":db";

    private final ModelCluster cluster = new ModelCluster(6);

    @Test
    void aProjectCannotRemoveAMirroredLimitThatReplacedItsOwn() {
        cluster.apply(
                new MirrorCommand.CreateMirror(
                        "m",
                        ModelCluster.MIRROR,
                        "other",
                        new TreeMap<>(),
                        "default",
                        new Mirror.Settings(10, 0, false)));
        accept(
                new MirrorChange.AddCopy(
                        new UUID(0, 1), ModelCluster.creation(NAME, ModelCluster.BLOCK)));
        VolumeId copy = cluster.state.volumes().lastKey();
        assertThat(limitAsProject(copy, new QosLimits(500, 0, 0))).isTrue();

        var mirrored = new QosLimits(100, 0, 0);
        receivePoint(copy, new MirrorAttributes(NAME, new TreeMap<>(), mirrored));

        assertThat(limitAsProject(copy, QosLimits.NONE)).isFalse();
        assertThat(cluster.state.qos().of(copy)).isEqualTo(mirrored);
    }

    private boolean limitAsProject(VolumeId volume, QosLimits limits) {
        return cluster.apply(
                new ProjectCommand.InProject(
                        ModelCluster.PROJECT, new VolumeCommand.LimitVolume(volume, limits)));
    }

    private void receivePoint(VolumeId copy, MirrorAttributes attributes) {
        var stream = new UUID(0, 2);
        accept(
                new MirrorChange.BeginWith(
                        new MirrorChange.Begin(
                                new Mirror.Transfer(
                                        stream,
                                        new UUID(0, 3),
                                        1,
                                        Optional.empty(),
                                        Mirror.Cursor.START),
                                new TreeMap<>(Map.of(copy, (long) ModelCluster.BLOCK)),
                                new TreeSet<>()),
                        new MirrorIncoming(
                                new TreeMap<>(Map.of(copy, attributes)),
                                Optional.empty(),
                                new TreeMap<>())));
        accept(new MirrorChange.Finish(stream, 0));
    }

    private void accept(MirrorChange change) {
        assertThat(cluster.change(0, change)).as("%s", change).isTrue();
    }
}
