package io.ashlar.replication.client;

import io.ashlar.common.ProcessId;
import io.ashlar.common.Shard;
import io.ashlar.metadata.MetadataClient;
import io.ashlar.metadata.state.ControlState;
import io.ashlar.replication.BlockGroups;
import io.ashlar.replication.PeerTransport;
import io.ashlar.replication.PgReply;
import io.ashlar.replication.PgRequest;
import io.ashlar.replication.wire.RequestMessage.GroupResponse;
import java.util.ArrayList;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * One {@link GroupClient} per event loop, so that a volume's requests are tracked by the volume's
 * loop. A request's id identifies its client. Thread-safe.
 */
public final class GroupClients implements BlockGroups {
    private final List<Shard> shards;
    private final List<GroupClient> clients = new ArrayList<>();
    private final Map<Shard, GroupClient> byShard = new IdentityHashMap<>();

    /**
     * @param shards at least one; the first also tracks requests from other threads
     */
    public GroupClients(List<Shard> shards, PeerTransport transport, ControlState view) {
        this.shards = List.copyOf(shards);
        for (int i = 0; i < shards.size(); i++) {
            GroupClient client = new GroupClient(shards.get(i), transport, view, i, shards.size());
            clients.add(client);
            byShard.put(shards.get(i), client);
        }
    }

    /** Subscribes all clients to the view. Returns the actions that unsubscribe them. */
    public List<Runnable> watch(MetadataClient metadata) {
        List<Runnable> watches = new ArrayList<>();
        for (int i = 0; i < clients.size(); i++) {
            watches.add(metadata.watch(shards.get(i), clients.get(i)::onView));
        }
        return watches;
    }

    @Override
    public Shard.Cancellable submit(PgRequest request, Shard shard, Consumer<PgReply> done) {
        return byShard.getOrDefault(shard, clients.getFirst()).submit(request, shard, done);
    }

    /** See {@link GroupClient#outstanding(long)}. */
    public @Nullable PgRequest outstanding(long requestId) {
        return clients.get(Math.floorMod(requestId, clients.size())).outstanding(requestId);
    }

    /** Dispatches a reply to its client. */
    public void onResponse(ProcessId from, GroupResponse response) {
        int number = Math.floorMod(response.requestId(), clients.size());
        shards.get(number).execute(() -> clients.get(number).onResponse(from, response));
    }

    /** See {@link GroupClient#onConnected}. */
    public void onConnected(ProcessId peer) {
        for (int i = 0; i < clients.size(); i++) {
            GroupClient client = clients.get(i);
            shards.get(i).execute(() -> client.onConnected(peer));
        }
    }
}
