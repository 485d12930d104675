package io.ashlar.replication.service;

import io.ashlar.chunkstore.ChunkDevice;
import io.ashlar.common.DeviceId;
import io.ashlar.common.NodeId;
import io.ashlar.common.ProcessId;
import io.ashlar.common.Shard;
import io.ashlar.metadata.MetadataClient;
import io.ashlar.metadata.state.ControlState;
import io.ashlar.replication.MessageFamily;
import io.ashlar.replication.PeerMessage;
import io.ashlar.replication.fragments.FragmentStore;
import io.ashlar.replication.fragments.FragmentSweep;
import io.ashlar.replication.fragments.Seals;
import io.ashlar.replication.group.shared.FragmentClient;
import io.ashlar.replication.group.shared.GroupEnvironment;
import io.ashlar.replication.local.LocalDevices;
import io.ashlar.replication.local.LocalGroups;
import io.ashlar.replication.wire.FragmentMessage;
import io.ashlar.replication.wire.FragmentMessage.Status;
import io.netty.buffer.ByteBuf;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.IntConsumer;

/** Routes the messages about fragments, and sweeps each device's. Thread-safe. */
final class FragmentFamily implements MessageFamily {
    private final MetadataClient metadata;
    private final FragmentClient client;
    private final FragmentStore store;
    private final Seals seals;
    private final NodeId self;
    private final LocalDevices devices;
    private final LocalGroups groups;
    private final Shard shard;

    /** Confined to the shard. */
    private final Map<DeviceId, FragmentSweep> sweeps = new TreeMap<>();

    FragmentFamily(
            GroupEnvironment environment, LocalDevices devices, LocalGroups groups, Shard shard) {
        metadata = environment.metadata();
        client = environment.coding().fragments();
        self = environment.self().node();
        seals = new Seals(environment.self(), metadata, devices::device, shard);
        store =
                new FragmentStore(
                        environment.transport(),
                        environment.rules(),
                        devices::device,
                        seals::acceptsPuts);
        this.devices = devices;
        this.groups = groups;
        this.shard = shard;
    }

    /** Call it on the shard. */
    void onView(ControlState view) {
        seals.onView(view);
        for (ChunkDevice device : devices.working()) {
            sweeps.computeIfAbsent(
                            device.id(),
                            id ->
                                    new FragmentSweep(
                                            self,
                                            devices.device(id).orElseThrow(),
                                            client,
                                            metadata,
                                            shard))
                    .onView(view);
        }
    }

    void seal(Runnable done) {
        shard.execute(() -> seals.seal(done));
    }

    void stop() {
        seals.stop();
        shard.execute(() -> sweeps.values().forEach(FragmentSweep::stop));
    }

    @Override
    public int firstType() {
        return FragmentMessage.FIRST_TYPE;
    }

    @Override
    public int lastType() {
        return FragmentMessage.LAST_TYPE;
    }

    @Override
    public PeerMessage decode(int type, ByteBuf body) {
        return FragmentMessage.decode(type, body);
    }

    @Override
    public void receive(ProcessId from, PeerMessage message) {
        switch ((FragmentMessage) message) {
            case FragmentMessage.Store described -> store.store(from, described);
            case FragmentMessage.Find find -> store.find(from, find);
            case FragmentMessage.Get get -> store.get(from, get);
            case FragmentMessage.Delete delete -> store.delete(delete);
            case FragmentMessage.Offer offer -> onOffer(from, offer);
            case FragmentMessage.Reply reply -> client.onReply(reply);
        }
    }

    private void onOffer(ProcessId from, FragmentMessage.Offer offer) {
        IntConsumer reply = deleted -> store.reply(from, offer.id(), Status.DONE, deleted);
        Runnable refuse = () -> store.reply(from, offer.id(), Status.UNAVAILABLE, 0);
        groups.withGroup(
                offer.pg(),
                group ->
                        group.coding()
                                .ifPresentOrElse(
                                        coding -> coding.onOffer(offer, reply, refuse), refuse),
                refuse);
    }

    @Override
    public void connected(ProcessId peer) {}

    @Override
    public void disconnected(ProcessId peer) {
        client.onDisconnected(peer.node());
    }
}
