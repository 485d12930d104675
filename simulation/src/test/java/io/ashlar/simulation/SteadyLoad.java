package io.ashlar.simulation;

import static io.ashlar.simulation.world.SimWorld.MILLI;
import static io.ashlar.simulation.world.SimWorld.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.common.NodeId;
import io.ashlar.common.Sizes;
import io.ashlar.common.VolumeId;
import io.ashlar.metadata.volumes.VolumeRecord;
import io.ashlar.replication.PgReply;
import io.ashlar.replication.PgRequest;
import io.ashlar.replication.PgRules;
import io.ashlar.replication.ReplicationSettings;
import io.ashlar.replication.service.ReplicationNode;
import io.ashlar.simulation.workload.CloneWorkload;
import io.ashlar.simulation.world.SimDisk;
import io.ashlar.simulation.world.SimWorld;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * A calm cluster with the shipped settings, to whose groups nodes send reads and writes at a steady
 * rate. It measures how long they wait.
 */
public final class SteadyLoad {
    private static final int CHUNKS = 16;

    private final SimulatedCluster cluster;
    private final SimWorld world;
    private final DirectVolumes volumes;
    private final VolumeId volume;
    private final long intervalNanos;
    private final List<CloneWorkload.Tools> clients = new ArrayList<>();
    private final SortedMap<Long, Long> beganNanos = new TreeMap<>();
    private long requests;
    private long longestNanos;
    private boolean reads = true;
    private boolean writes = true;

    /**
     * @param senders how many of the first nodes send requests
     */
    public SteadyLoad(long seed, Options.Cluster shape, int senders, long intervalNanos) {
        this(seed, CalmOptions.of(seed, shape), senders, intervalNanos);
    }

    public SteadyLoad(long seed, Options options, int senders, long intervalNanos) {
        this.intervalNanos = intervalNanos;
        cluster =
                new SimulatedCluster(
                        seed,
                        options.under(Options.Load.idle()),
                        new ReplicationProgram(PgRules.ALL, ReplicationSettings.DEFAULT)
                                .scrubbingOnRequest(),
                        false);
        cluster.setWorking(false);
        world = cluster.world();
        world.runFor(SECOND);
        volumes = new DirectVolumes(cluster);
        volume = volumes.create("steady", CHUNKS);
        for (NodeId node : cluster.nodes().subList(0, senders)) {
            SimNode.Life life = Objects.requireNonNull(cluster.simNode(node).life());
            clients.add(
                    new CloneWorkload.Tools(
                            life.process(), life.program().groups(), life.process().shard("load")));
        }
        world.runFor(100 * MILLI);
        next();
        world.runFor(SECOND);
    }

    public SimulatedCluster cluster() {
        return cluster;
    }

    public SimDisk firstDisk(NodeId node) {
        return cluster.simNode(node).disks().getFirst();
    }

    public ReplicationNode groupsOf(NodeId node) {
        return (ReplicationNode)
                Objects.requireNonNull(cluster.simNode(node).life()).program().groups();
    }

    /** Sends further requests only from this many of the first nodes. */
    public void sendFromFirst(int senders) {
        clients.subList(senders, clients.size()).clear();
    }

    public void onlyWrite() {
        reads = false;
    }

    public void onlyRead() {
        writes = false;
    }

    public void stop() {
        reads = false;
        writes = false;
    }

    /** Runs for this long, and returns the longest wait, also of requests that are still open. */
    public long longestWaitIn(long nanos) {
        longestNanos = 0;
        world.runFor(nanos);
        return beganNanos.isEmpty()
                ? longestNanos
                : Math.max(longestNanos, world.nowNanos() - beganNanos.get(beganNanos.firstKey()));
    }

    private void next() {
        long chunk = world.random().nextInt(CHUNKS);
        long block = chunk * DirectVolumes.CHUNK_BLOCKS;
        if (writes) {
            submit(volumes.writing(volume, block + 1, (byte) requests));
        }
        if (reads) {
            VolumeRecord record = volumes.record(volume);
            submit(
                    new PgRequest.Read(
                            volumes.group(volume, chunk),
                            record.accessEpoch(),
                            record.chunk(chunk),
                            0,
                            Sizes.BLOCK_BYTES));
        }
        world.after(intervalNanos, this::next);
    }

    private void submit(PgRequest request) {
        long id = requests++;
        beganNanos.put(id, world.nowNanos());
        CloneWorkload.Tools client = world.random().pick(clients);
        client.groups()
                .submit(
                        request,
                        client.shard(),
                        reply -> {
                            assertThat(reply)
                                    .isInstanceOfAny(PgReply.Done.class, PgReply.Busy.class);
                            longestNanos =
                                    Math.max(
                                            longestNanos, world.nowNanos() - beganNanos.remove(id));
                        });
    }
}
