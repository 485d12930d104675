package io.ashlar.simulation.workload;

import io.ashlar.common.PgId;
import io.ashlar.metadata.MetadataClient;
import io.ashlar.metadata.cluster.Pool;
import io.ashlar.metadata.state.ControlState;
import io.ashlar.metadata.volumes.VolumeRecord;
import io.ashlar.replication.BlockGroups;
import io.ashlar.replication.PgReply;
import io.ashlar.replication.PgRequest;
import io.ashlar.simulation.world.SimProcess;
import io.ashlar.simulation.world.SimRandom;
import io.ashlar.simulation.world.SimShard;
import io.ashlar.simulation.world.SimWorld;
import java.util.List;
import java.util.function.BooleanSupplier;

/**
 * Reads the volumes on every node, according to its view and as if it owned them, so that each
 * secondary keeps serving local reads under every fault. The results must be linearizable like an
 * owner's, as long as no volume changes its layers or its pool.
 */
public final class Bystander {
    private static final long PAUSE_NANOS_MIN = SimWorld.MILLI;
    private static final long PAUSE_NANOS_MAX = 60 * SimWorld.MILLI;

    private final SimProcess process;
    private final SimShard shard;
    private final MetadataClient metadata;
    private final BlockGroups groups;
    private final Ledger ledger;
    private final List<Region> regions;
    private final BooleanSupplier isWorking;
    private final SimRandom random;

    public Bystander(
            SimProcess process,
            MetadataClient metadata,
            BlockGroups groups,
            Ledger ledger,
            List<Region> regions,
            BooleanSupplier isWorking) {
        this.process = process;
        this.shard = process.shard("bystander");
        this.metadata = metadata;
        this.groups = groups;
        this.ledger = ledger;
        this.regions = regions;
        this.isWorking = isWorking;
        this.random = process.random().split();
    }

    /** Begins to read. */
    public void start() {
        shard.schedule(random.skewed(PAUSE_NANOS_MIN, PAUSE_NANOS_MAX), this::read);
    }

    private void read() {
        start();
        Region region = random.pick(regions);
        ControlState view = metadata.state();
        VolumeRecord volume = view.volumes().get(region.volume());
        Pool pool = volume == null ? null : view.pools().get(volume.pool());
        if (volume == null
                || pool == null
                || !isWorking.getAsBoolean()
                || region.chunk() * volume.chunkBytes() + region.end() > volume.bytes()) {
            return;
        }
        PgId pg = volume.placementGroup(region.chunk(), pool);
        Ledger.Request request =
                ledger.begin(
                        pg, volume.accessEpoch(), List.of(region), false, 0, process + " looks");
        groups.submit(
                new PgRequest.Read(
                        pg,
                        volume.accessEpoch(),
                        volume.chunk(region.chunk()),
                        region.offset(),
                        region.length()),
                shard,
                reply -> {
                    process.world().trace("%s looks: %s -> %s", process, region, reply);
                    if (reply instanceof PgReply.Done done) {
                        ledger.readDone(request, List.of(region.value(done.data(), 0)));
                    } else {
                        ledger.decidedUnknown(request);
                    }
                });
    }
}
