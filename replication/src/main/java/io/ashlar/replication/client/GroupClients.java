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
 * The clients of a process, one for each of its loops: what a volume asks of groups is kept by the
 * loop that serves the volume. A request's number says whose it is. Safe for use by any thread.
 */
public final class GroupClients implements BlockGroups {
    private final List<Shard> shards;
    private final List<GroupClient> clients = new ArrayList<>();
    private final Map<Shard, GroupClient> byShard = new IdentityHashMap<>();

    /**
     * @param shards at least one; the first keeps what is asked from elsewhere, too
     */
    public GroupClients(List<Shard> shards, PeerTransport transport, ControlState view) {
        this.shards = List.copyOf(shards);
        for (int i = 0; i < shards.size(); i++) {
            GroupClient client = new GroupClient(shards.get(i), transport, view, i, shards.size());
            clients.add(client);
            byShard.put(shards.get(i), client);
        }
    }

    /** Has all of them follow the view; gives what ends that. */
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

    /** An answer to one of them. */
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
