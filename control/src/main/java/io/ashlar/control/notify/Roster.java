package io.ashlar.control.notify;

import io.ashlar.common.NodeId;
import io.ashlar.common.crypt.KeyId;
import io.ashlar.common.crypt.Sealed;
import io.ashlar.common.data.Payload;
import io.ashlar.control.checks.conditions.HealthCode;
import io.ashlar.metadata.cluster.NodeRecord;
import io.ashlar.metadata.health.NotificationChannel;
import io.ashlar.metadata.state.ControlState;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.UUID;

/**
 * The part of the control state that a node needs to report a lost quorum. It is stored as JSON.
 *
 * @param index of the state that it is from
 */
record Roster(
        String cluster, long index, List<Peer> nodes, List<Channel> channels, List<Mute> mutes) {
    static final Roster EMPTY = new Roster("", 0, List.of(), List.of(), List.of());

    record Peer(int id, String api, boolean isWitness) {
        /** Enough of a record to ask the node. */
        NodeRecord toRecord() {
            return new NodeRecord(
                    new NodeId(id),
                    1,
                    new UUID(0, 0),
                    "unknown",
                    new NodeRecord.Addresses("", api, api, api, api),
                    new LinkedHashMap<>(),
                    NodeRecord.AdminState.ACTIVE,
                    NodeRecord.Settings.NONE);
        }
    }

    /**
     * @param settings encrypted with the cluster key as in the control state, in Base64
     * @param lossQuietMillis if it was told of a lost quorum and not yet of its end, how long a
     *     leader waits before it resolves that; otherwise 0
     */
    record Channel(
            String name, long changedMillis, long key, String settings, long lossQuietMillis) {
        static Channel of(NotificationChannel channel, long nowMillis) {
            var ledger = new Ledger(channel.announced());
            return new Channel(
                    channel.name(),
                    channel.changedMillis(),
                    channel.settings().key().value(),
                    Base64.getEncoder().encodeToString(channel.settings().box().toByteArray()),
                    ledger.open().stream()
                            .filter(Ledger::isQuorumLoss)
                            .mapToLong(entry -> ledger.quietMillis(entry, nowMillis))
                            .max()
                            .orElse(0));
        }

        NotificationChannel toChannel() {
            return new NotificationChannel(
                    name,
                    "",
                    changedMillis,
                    new Sealed(new KeyId(key), Payload.of(Base64.getDecoder().decode(settings))),
                    List.of(),
                    "");
        }
    }

    /** A mute of {@code NO_QUORUM}; an empty subject stands for all. */
    record Mute(String subject, long untilMillis) {}

    static Roster of(ControlState state, long nowMillis) {
        return new Roster(
                Notice.nameOf(state),
                state.index(),
                state.nodes().values().stream()
                        .map(node ->
                                new Peer(
                                        node.id().value(),
                                        node.addresses().api(),
                                        state.isWitness(node.id())))
                        .toList(),
                state.administration().channels().values().stream()
                        .map(channel -> Channel.of(channel, nowMillis))
                        .toList(),
                state.administration().mutes().stream()
                        .filter(mute -> mute.code().equals(HealthCode.NO_QUORUM.name()))
                        .map(mute -> new Mute(mute.subject(), mute.untilMillis()))
                        .toList());
    }

    boolean isMuted(String subject, long millis) {
        return mutes.stream()
                .anyMatch(mute ->
                        millis < mute.untilMillis()
                                && (mute.subject().isEmpty() || mute.subject().equals(subject)));
    }

    boolean differsFrom(Roster other) {
        return !nodes.equals(other.nodes)
                || !channels.equals(other.channels)
                || !mutes.equals(other.mutes);
    }

    boolean isWitness(NodeId node) {
        return nodes.stream().anyMatch(peer -> peer.id() == node.value() && peer.isWitness());
    }

    Optional<String> apiOf(NodeId node) {
        return nodes.stream().filter(peer -> peer.id() == node.value()).map(Peer::api).findFirst();
    }

    List<NodeRecord> others(NodeId self) {
        return nodes.stream()
                .filter(peer -> peer.id() != self.value())
                .map(Peer::toRecord)
                .toList();
    }
}
