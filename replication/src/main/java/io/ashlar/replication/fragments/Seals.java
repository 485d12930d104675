package io.ashlar.replication.fragments;

import io.ashlar.chunkstore.Blocks;
import io.ashlar.chunkstore.ReadResult;
import io.ashlar.chunkstore.StoreOp;
import io.ashlar.common.BlockRange;
import io.ashlar.common.ChunkId;
import io.ashlar.common.DeviceId;
import io.ashlar.common.PgId;
import io.ashlar.common.ProcessId;
import io.ashlar.common.Shard;
import io.ashlar.common.Sizes;
import io.ashlar.common.VolumeId;
import io.ashlar.common.data.Payload;
import io.ashlar.metadata.MetadataClient;
import io.ashlar.metadata.cluster.ClusterCommand;
import io.ashlar.metadata.cluster.FragmentInventory;
import io.ashlar.metadata.cluster.NodeRecord;
import io.ashlar.metadata.cluster.Pool;
import io.ashlar.metadata.model.Outcome;
import io.ashlar.metadata.state.ControlState;
import io.ashlar.replication.coding.Fragment;
import io.ashlar.replication.split.SplitDevice;
import java.nio.ByteBuffer;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Shows that this node's devices still have all fragments that it has acknowledged
 * (docs/dev/protocol.md, "Fragment inventory"). A process that stops gracefully writes its
 * incarnation to each device, as a <em>seal</em>. The next process reports what it finds. Owned by
 * one shard.
 */
public final class Seals {
    private static final Logger LOG = LoggerFactory.getLogger(Seals.class);

    /** Volume ids are assigned upwards, so this chunk belongs to no volume. */
    public static final ChunkId CHUNK =
            new ChunkId(new VolumeId(Long.MAX_VALUE), ChunkId.FIRST_LAYER + 1, 0);

    private static final BlockRange BLOCK = new BlockRange(CHUNK, 0, 1);
    private static final long RETRY_NANOS = 1_000_000_000L;

    /** A device that does not answer for this long is reported without a seal. */
    private static final long READ_NANOS_MAX = 10_000_000_000L;

    private final ProcessId self;
    private final MetadataClient metadata;
    private final Function<DeviceId, Optional<SplitDevice>> devices;
    private final Shard shard;

    /** The pools whose report is in progress. */
    private final Set<Integer> reporting = new HashSet<>();

    private volatile boolean isSealed;

    public Seals(
            ProcessId self,
            MetadataClient metadata,
            Function<DeviceId, Optional<SplitDevice>> devices,
            Shard shard) {
        this.self = self;
        this.metadata = metadata;
        this.devices = devices;
        this.shard = shard;
    }

    /**
     * Whether a device may acknowledge a fragment. Until this process is reported, the seal of its
     * predecessor would appear to cover that fragment. Thread-safe.
     */
    public boolean acceptsPuts(int poolId, DeviceId device) {
        ControlState view = metadata.state();
        NodeRecord node = registered(view);
        Pool pool = view.pools().get(poolId);
        return !isSealed
                && node != null
                && (pool == null
                        || !pool.inventory().holders().containsKey(device)
                        || pool.inventory().isReported(node, device));
    }

    private @Nullable NodeRecord registered(ControlState view) {
        NodeRecord node = view.nodes().get(self.node());
        return node != null && node.process().equals(self) ? node : null;
    }

    /** This node's working devices that are holders of a pool. */
    private List<SplitDevice> holders(ControlState view, Pool pool) {
        NodeRecord node = registered(view);
        return node == null || !pool.coding().isActive()
                ? List.of()
                : node.devices().stream()
                        .filter(pool.coding().holders()::containsKey)
                        .flatMap(id -> devices.apply(id).stream())
                        .filter(device -> device.failure().isEmpty())
                        .toList();
    }

    private static PgId homeOf(Pool pool) {
        return Fragment.home(new PgId(pool.id(), 0), pool.striping());
    }

    public void onView(ControlState view) {
        NodeRecord node = registered(view);
        if (node == null || isSealed) {
            return;
        }
        for (Pool pool : view.pools().values()) {
            List<SplitDevice> due =
                    holders(view, pool).stream()
                            .filter(device -> !pool.inventory().isReported(node, device.id()))
                            .toList();
            if (!due.isEmpty() && reporting.add(pool.id())) {
                read(pool, due);
            }
        }
    }

    private void read(Pool pool, List<SplitDevice> due) {
        PgId home = homeOf(pool);
        TreeMap<DeviceId, Long> seals = new TreeMap<>();
        BiConsumer<DeviceId, Long> onSeal =
                (device, seal) -> {
                    if (seals.putIfAbsent(device, seal) == null && seals.size() == due.size()) {
                        report(pool, due, seals);
                    }
                };
        for (SplitDevice device : due) {
            shard.schedule(READ_NANOS_MAX, () -> onSeal.accept(device.id(), 0L));
            device.forFragments(home)
                    .read(
                            home,
                            BLOCK,
                            shard,
                            result ->
                                    onSeal.accept(
                                            device.id(),
                                            result instanceof ReadResult.Ok(Blocks block)
                                                    ? ByteBuffer.wrap(block.data().toByteArray())
                                                            .getLong()
                                                    : 0L));
        }
    }

    private void report(Pool pool, List<SplitDevice> due, SortedMap<DeviceId, Long> seals) {
        seals.forEach((device, seal) -> {
            FragmentInventory.Holder holder = pool.inventory().holders().get(device);
            if (holder == null || !holder.isSealedBy(seal)) {
                LOG.info(
                        "device {} is not as a graceful shutdown left it; its fragments of pool {} will be verified",
                        device,
                        pool.name());
            }
        });
        metadata.submit(
                new ClusterCommand.ReportHolders(pool.id(), self, seals),
                shard,
                outcome -> {
                    PgId home = homeOf(pool);
                    for (SplitDevice device : due) {
                        if (outcome instanceof Outcome.Applied
                                && seals.getOrDefault(device.id(), 0L) != 0
                                && !isSealed) {
                            device.forFragments(home)
                                    .write(
                                            List.of(new StoreOp.Erase(home, home, CHUNK)),
                                            shard,
                                            _ -> {});
                        }
                    }
                    shard.schedule(
                            RETRY_NANOS,
                            () -> {
                                reporting.remove(pool.id());
                                onView(metadata.state());
                            });
                });
    }

    /** Refuses fragments from now on, and seals the devices. A device that fails stays unsealed. */
    public void seal(Runnable done) {
        isSealed = true;
        ControlState view = metadata.state();
        NodeRecord node = registered(view);
        Blocks block =
                Blocks.checksummed(
                        Payload.of(
                                ByteBuffer.allocate(Sizes.BLOCK_BYTES)
                                        .putLong(self.incarnation())
                                        .array()));
        int[] left = {1};
        Runnable onWritten =
                () -> {
                    if (--left[0] == 0) {
                        done.run();
                    }
                };
        for (Pool pool : view.pools().values()) {
            PgId home = homeOf(pool);
            for (SplitDevice device : holders(view, pool)) {
                // Otherwise the predecessor's seal is still the valid one.
                if (node != null && pool.inventory().isReported(node, device.id())) {
                    left[0]++;
                    device.forFragments(home)
                            .write(
                                    List.of(new StoreOp.Copy(home, BLOCK, block)),
                                    shard,
                                    _ -> onWritten.run());
                }
            }
        }
        onWritten.run();
    }

    /** Ends the reports. Thread-safe. */
    public void stop() {
        isSealed = true;
    }
}
