package io.ashlar.nvme;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.nvme.controller.TargetContext;
import io.ashlar.nvme.rdma.BufferPool;
import io.ashlar.nvme.rdma.QueueLayout;
import io.ashlar.nvme.rdma.QueuePair;
import io.ashlar.nvme.rdma.RdmaConnection;
import io.ashlar.nvme.rdma.Region;
import io.ashlar.testsupport.ManualShard;
import java.lang.foreign.MemorySegment;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/** A queue pair in memory, with the host's end. Work requests take effect in {@link #settle}. */
final class RdmaHostQueue implements QueuePair {
    static final int ENTRIES = 8;
    private static final long ADDRESS = 0x7000_0000_1000L;

    record Response(int status, long result) {}

    final RdmaConnection connection;
    final Map<Integer, Response> responses = new HashMap<>();

    /** The host's registered memory, by key. */
    final Map<Integer, byte[]> memory = new HashMap<>();

    final ArrayDeque<Runnable> requests = new ArrayDeque<>();
    Runnable onDestroyed;
    private final QueueLayout layout = new QueueLayout(ENTRIES, 4096);
    private final ManualShard shard;
    private final ArrayDeque<Region> receives = new ArrayDeque<>();
    private final List<Consumer<QueuePair.Completions>> completed = new ArrayList<>();
    private int commandId;

    RdmaHostQueue(TargetContext target, BufferPool pool, ManualShard shard) {
        this.shard = shard;
        connection =
                new RdmaConnection(
                        target,
                        "192.0.2.9",
                        this,
                        layout,
                        region(layout.registeredBytes()),
                        pool,
                        shard,
                        () -> 0);
    }

    static Region region(long bytes) {
        return new Region(MemorySegment.ofArray(new byte[(int) bytes]), 1);
    }

    /** Puts a capsule into the completion queue, and returns its id, which is also its key. */
    int submit(ByteBuffer entry, int sglType, byte[] data) {
        int id = ++commandId;
        entry.putShort(2, (short) id).putInt(32, data.length).put(39, (byte) sglType);
        if (sglType == 0x01) {
            send(ByteBuffer.allocate(64 + data.length).put(entry.array()).put(data).array());
        } else {
            memory.put(id, data);
            send(entry.putLong(24, ADDRESS).putInt(35, id).array());
        }
        return id;
    }

    void send(byte[] capsule) {
        receives.remove().memory().copyFrom(MemorySegment.ofArray(capsule));
        completed.add(target -> target.onReceived(capsule.length));
    }

    Response command(ByteBuffer entry, int sglType, byte[] data) {
        int id = submit(entry, sglType, data);
        settle();
        return responses.get(id);
    }

    /** Runs the target, while the host acknowledges nothing. */
    void runTarget() {
        connection.readNow();
        shard.run();
    }

    void settle() {
        for (runTarget(); !requests.isEmpty() && onDestroyed == null; runTarget()) {
            assertThat(requests).hasSizeLessThanOrEqualTo(layout.sendRequestsMax());
            while (!requests.isEmpty()) {
                requests.remove().run();
                completed.add(QueuePair.Completions::onSent);
            }
        }
    }

    private MemorySegment remote(long address, int key, int bytes) {
        return MemorySegment.ofArray(memory.get(key)).asSlice(address - ADDRESS, bytes);
    }

    private void post(Runnable request) {
        assertThat(onDestroyed).isNull();
        requests.add(request);
    }

    @Override
    public void postReceive(Region target) {
        assertThat(onDestroyed).isNull();
        receives.add(target);
    }

    @Override
    public void postRead(Region target, int bytes, long address, int key) {
        post(() -> target.memory().copyFrom(remote(address, key, bytes)));
    }

    @Override
    public void postWrite(Region source, int bytes, long address, int key) {
        post(() -> remote(address, key, bytes).copyFrom(source.memory().asSlice(0, bytes)));
    }

    @Override
    public void postSend(Region source) {
        postSendWithInvalidate(source, 0);
    }

    @Override
    public void postSendWithInvalidate(Region source, int key) {
        post(() -> {
            memory.remove(key);
            ByteBuffer entry = source.memory().asByteBuffer().order(ByteOrder.LITTLE_ENDIAN);
            responses.put(
                    (int) entry.getShort(12),
                    new Response(entry.getShort(14) >>> 1 & 0x7FF, entry.getLong(0)));
        });
    }

    @Override
    public void poll(QueuePair.Completions completions) {
        completions.onPolled();
        while (!completed.isEmpty() && onDestroyed == null) {
            completed.removeFirst().accept(completions);
        }
    }

    @Override
    public void destroy(Runnable done) {
        assertThat(onDestroyed).isNull();
        onDestroyed = done;
    }
}
