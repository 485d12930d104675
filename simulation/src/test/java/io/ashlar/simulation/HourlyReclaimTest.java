package io.ashlar.simulation;

import static io.ashlar.simulation.world.SimWorld.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.common.VolumeId;
import io.ashlar.metadata.cluster.PgConfig;
import io.ashlar.metadata.volumes.VolumeCommand;
import io.ashlar.replication.PgRules;
import io.ashlar.replication.ReplicationSettings;
import io.ashlar.simulation.world.SimDisk;
import java.util.concurrent.atomic.LongAdder;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The hourly reclaim of a large, idle volume costs no reads. */
@Tag("long")
final class HourlyReclaimTest {
    private static final int CHUNKS = 8;

    @Test
    void itVisitsOnlyTheChunksThatWereWritten() {
        var cluster =
                new SimulatedCluster(
                        1,
                        CalmOptions.of(1, new Options.Cluster(2, 1, 2, 1, 1))
                                .under(Options.Load.idle()),
                        new ReplicationProgram(PgRules.ALL, ReplicationSettings.DEFAULT)
                                .scrubbingOnRequest(),
                        false);
        cluster.setWorking(false);
        cluster.world().runFor(SECOND);
        var volumes = new DirectVolumes(cluster);
        VolumeId volume = volumes.create("idle", CHUNKS);
        for (int chunk = 0; chunk < CHUNKS; chunk++) {
            volumes.write(volume, (long) chunk * DirectVolumes.CHUNK_BLOCKS, (byte) 1);
        }
        volumes.apply(new VolumeCommand.OpenLayer(volume, volumes.record(volume).accessEpoch()));
        cluster.world().runFor(5 * SECOND);
        PgConfig group = cluster.newest().placementGroups().get(volumes.group(volume, 0));
        LongAdder scans =
                cluster.simNode(group.primary())
                        .life()
                        .program()
                        .counters()
                        .orElseThrow()
                        .layerScans;
        long before = scans.sum();
        volumes.write(volume, 0, (byte) 2);
        SimDisk disk = cluster.disksOf(group.primary()).getFirst();
        assertThat(disk.hasShadowed(group.id())).isTrue();

        cluster.world().runFor(3610 * SECOND);

        assertThat(scans.sum() - before).isOne();
        assertThat(disk.hasShadowed(group.id())).isFalse();
    }
}
