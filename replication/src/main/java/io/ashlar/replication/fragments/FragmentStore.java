package io.ashlar.replication.fragments;

import io.ashlar.chunkstore.Blocks;
import io.ashlar.chunkstore.ChunkDevice;
import io.ashlar.chunkstore.Inspection;
import io.ashlar.chunkstore.ReadResult;
import io.ashlar.chunkstore.StoreOp;
import io.ashlar.chunkstore.WriteResult;
import io.ashlar.common.BlockRange;
import io.ashlar.common.DeviceId;
import io.ashlar.common.PgId;
import io.ashlar.common.ProcessId;
import io.ashlar.common.Sizes;
import io.ashlar.replication.PeerTransport;
import io.ashlar.replication.PeerTransport.Lane;
import io.ashlar.replication.PgRules;
import io.ashlar.replication.ReplyBudget;
import io.ashlar.replication.coding.Fragment;
import io.ashlar.replication.split.SplitDevice;
import io.ashlar.replication.wire.FragmentList;
import io.ashlar.replication.wire.FragmentMessage;
import io.ashlar.replication.wire.FragmentMessage.Reply;
import io.ashlar.replication.wire.FragmentMessage.Status;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.function.BiConsumer;
import java.util.function.BiPredicate;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Stores fragments on this node's devices for any primary. It needs no log and no fence: a fragment
 * is written once, and deleted only when no stripe map can name it. Thread-safe.
 */
public final class FragmentStore {
    /** Callbacks only send a message, so they run on the device's thread. */
    private static final Executor DIRECT = Runnable::run;

    private final PeerTransport transport;
    private final PgRules rules;
    private final Function<DeviceId, Optional<SplitDevice>> devices;
    private final BiPredicate<Integer, DeviceId> acceptsPuts;
    private final ReplyBudget replies;

    /**
     * @param acceptsPuts whether a device takes fragments of a pool
     */
    public FragmentStore(
            PeerTransport transport,
            PgRules rules,
            Function<DeviceId, Optional<SplitDevice>> devices,
            BiPredicate<Integer, DeviceId> acceptsPuts) {
        this.acceptsPuts = acceptsPuts;
        this.transport = transport;
        this.rules = rules;
        this.devices = devices;
        replies = new ReplyBudget(transport, transport.budgetBytes() / 2);
    }

    public void store(ProcessId from, FragmentMessage.Store store) {
        FragmentMessage.Put put = store.put();
        ChunkDevice device = working(put.device(), put.home());
        Blocks blocks = put.blocks();
        Blocks description = store.description();
        if (device == null
                || !acceptsPuts.test(put.home().pool(), put.device())
                || !(store.isReplacement() || rules.hasHeadroom(device.space()))
                || blocks.count() == 0
                || blocks.firstMismatch() >= 0
                || description.count() == 0
                || description.count() > Fragment.DESCRIPTION_BLOCKS_MAX
                || description.firstMismatch() >= 0) {
            reply(from, put.id(), Status.UNAVAILABLE, 0);
            return;
        }
        var range = new BlockRange(put.fragment(), 0, blocks.count());
        var described = new BlockRange(put.fragment(), Fragment.BLOCKS_MAX, description.count());
        List<StoreOp> ops =
                List.of(
                        new StoreOp.Copy(put.home(), range, blocks.verified()),
                        new StoreOp.Copy(put.home(), described, description.verified()));
        device.write(
                ops,
                DIRECT,
                result -> {
                    // A seal that was written meanwhile might not cover this fragment.
                    if (result instanceof WriteResult.Durable
                            && acceptsPuts.test(put.home().pool(), put.device())) {
                        verify(from, put.id(), device, put.home(), range);
                    } else {
                        reply(from, put.id(), Status.UNAVAILABLE, 0);
                    }
                });
    }

    public void find(ProcessId from, FragmentMessage.Find find) {
        ChunkDevice device = working(find.device(), find.home());
        if (device == null) {
            reply(from, find.id(), Status.UNAVAILABLE, 0);
        } else {
            device.layers(
                    find.home(),
                    find.chunk().volume(),
                    find.chunk().index(),
                    DIRECT,
                    found ->
                            send(
                                    from,
                                    find.id(),
                                    new ReadResult.Ok(FragmentList.of(found).encode())));
        }
    }

    public void get(ProcessId from, FragmentMessage.Get get) {
        ChunkDevice device = working(get.device(), get.home());
        if (device == null) {
            reply(from, get.id(), Status.UNAVAILABLE, 0);
        } else if (get.isOnlyDigest()) {
            verify(from, get.id(), device, get.home(), get.range());
        } else {
            int bytes = get.range().count() * Sizes.BLOCK_BYTES;
            Runnable read =
                    () ->
                            device.read(
                                    get.home(),
                                    get.range(),
                                    DIRECT,
                                    result -> {
                                        send(from, get.id(), result);
                                        replies.release(from.node(), bytes);
                                    });
            if (replies.acquire(from.node(), bytes, read)) {
                read.run();
            }
        }
    }

    private void send(ProcessId to, long id, ReadResult result) {
        if (result instanceof ReadResult.Ok(Blocks blocks) && !blocks.hasAbsent()) {
            transport.send(
                    Lane.DATA, to.node(), new Reply(to.incarnation(), id, Status.DONE, 0, blocks));
        } else {
            reply(
                    to,
                    id,
                    result instanceof ReadResult.Failed ? Status.UNAVAILABLE : Status.DAMAGED,
                    0);
        }
    }

    /**
     * Absent blocks give another digest. A corrupt description counts as damage of its fragment.
     */
    private void verify(ProcessId from, long id, ChunkDevice device, PgId home, BlockRange range) {
        var description =
                new BlockRange(range.chunk(), Fragment.BLOCKS_MAX, Fragment.DESCRIPTION_BLOCKS_MAX);
        BiConsumer<Inspection, Inspection> answer =
                (data, described) -> {
                    boolean isIntact = data.damaged().isEmpty() && described.damaged().isEmpty();
                    Status status = isIntact ? Status.DONE : Status.DAMAGED;
                    reply(from, id, status, Fragment.digestOf(data.checksums()));
                };
        Consumer<Inspection> next =
                data ->
                        device.inspect(
                                home, description, DIRECT, text -> answer.accept(data, text));
        device.inspect(home, range, DIRECT, next);
    }

    public void delete(FragmentMessage.Delete delete) {
        ChunkDevice device = working(delete.device(), delete.home());
        if (device != null && !delete.fragments().isEmpty()) {
            PgId home = delete.home();
            device.write(
                    delete.fragments().stream()
                            .<StoreOp>map(fragment -> new StoreOp.Erase(home, home, fragment))
                            .toList(),
                    DIRECT,
                    _ -> {});
        }
    }

    public void reply(ProcessId to, long id, Status status, int digest) {
        transport.send(Lane.DATA, to.node(), Reply.of(to.incarnation(), id, status, digest));
    }

    private @Nullable ChunkDevice working(DeviceId id, PgId home) {
        return devices.apply(id)
                .filter(device -> device.failure().isEmpty())
                .map(device -> device.forFragments(home))
                .orElse(null);
    }
}
