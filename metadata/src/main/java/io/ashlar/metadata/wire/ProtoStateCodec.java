package io.ashlar.metadata.wire;

import io.ashlar.common.NodeId;
import io.ashlar.common.Striping;
import io.ashlar.common.data.WireFormatException;
import io.ashlar.metadata.access.Access;
import io.ashlar.metadata.access.Administration;
import io.ashlar.metadata.access.ApiToken;
import io.ashlar.metadata.cluster.History;
import io.ashlar.metadata.cluster.Pool;
import io.ashlar.metadata.cluster.Timeline;
import io.ashlar.metadata.health.EventLog;
import io.ashlar.metadata.model.FailoverMode;
import io.ashlar.metadata.state.ControlState;
import io.ashlar.metadata.wire.proto.Proto;
import io.netty.buffer.ByteBuf;
import java.util.List;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * The section of a snapshot with what {@link io.ashlar.metadata.wire.ControlStateCodec}'s fixed
 * layout cannot hold. That codec gives these fields their defaults, and {@link #read} fills them
 * in.
 */
public final class ProtoStateCodec {
    private ProtoStateCodec() {}

    public static void write(ByteBuf out, ControlState state) {
        ProtoFields.write(out, toMessage(state));
    }

    static Proto.State toMessage(ControlState state) {
        Proto.State.Builder message = Proto.State.newBuilder();
        for (ApiToken token : state.access().tokens().values()) {
            if (!token.creator().isEmpty()) {
                message.addTokenCreatorsBuilder()
                        .setToken(token.name())
                        .setCreator(token.creator());
            }
        }
        message.setVoters(state.administration().voters());
        if (state.administration().failover() != FailoverMode.AUTO) {
            message.setFailover(state.administration().failover().label());
        }
        for (Pool pool : state.pools().values()) {
            if (pool.striping().isSplit() || pool.inSyncMinWanted() != pool.inSyncMin()) {
                message.addPoolChangesBuilder()
                        .setPool(pool.id())
                        .setInitialGroups(pool.striping().initial())
                        .setInSyncMinWanted(pool.inSyncMinWanted());
            }
        }
        message.addAllEvents(
                ProtoEventCodec.toMessages(state.administration().eventLog().events()));
        message.addAllScrubs(ProtoGroupCodec.toMessages(state.jobs().scrubs()));
        message.addAllDrainingDevices(ProtoDeviceCodec.drainingDevices(state));
        message.addAllRdmaPortals(ProtoDeviceCodec.rdmaPortals(state));
        message.addAllVolumeExtras(ProtoVolumeCodec.extras(state));
        ProtoMappingCodec.write(message, state.mappingBook());
        ProtoProjectCodec.write(message, state.projects());
        ProtoProjectCodec.write(message, state.administration());
        ProtoBackupCodec.write(message, state.backups());
        ProtoMirrorCodec.write(message, state.mirrors());
        message.addAllPoolCodings(ProtoCodingCodec.codings(state));
        ProtoInventoryCodec.write(message, state);
        ProtoLayoutCodec.write(message, state);
        ProtoVolumeCodec.writePriorities(message, state.qos());
        ProtoLockCodec.write(message, state);
        ProtoGroupCodec.write(message, state);
        write(message, state.history());
        ProtoEventCodec.write(message, state);
        if (state.access().sso().isPresent()) {
            message.setSso(ProtoSsoCodec.toMessage(state.access().sso()));
        }
        return message.build();
    }

    /** Returns {@code state} with the contents of the section. */
    public static ControlState read(ByteBuf in, ControlState state) {
        Proto.State message = ProtoFields.read(in, Proto.State.parser());
        state = state.withAccess(withCreators(state.access(), message.getTokenCreatorsList()));
        if (!Administration.isVoterCount(message.getVoters())) {
            throw new WireFormatException(message.getVoters() + " voters");
        }
        state =
                state.withAdministration(
                        state.administration()
                                .withVoters(message.getVoters())
                                .with(
                                        message.getFailover().isEmpty()
                                                ? FailoverMode.AUTO
                                                : failover(message.getFailover()))
                                .with(new EventLog(ProtoEventCodec.read(message.getEventsList()))));
        state = state.withMappingBook(ProtoMappingCodec.read(message));
        state = state.withProjects(ProtoProjectCodec.read(message));
        state = state.withAdministration(ProtoProjectCodec.read(message, state.administration()));
        state = state.withBackups(ProtoBackupCodec.read(message, state));
        state = state.withMirrors(ProtoMirrorCodec.read(message, state));
        for (Proto.PoolChanges changes : message.getPoolChangesList()) {
            state = state.withPool(changed(state, changes), List.of());
        }
        state =
                state.withJobs(
                        state.jobs().withScrubs(ProtoGroupCodec.read(message.getScrubsList())));
        state = ProtoVolumeCodec.withExtras(state, message.getVolumeExtrasList());
        state = ProtoDeviceCodec.withDrainingDevices(state, message.getDrainingDevicesList());
        state = ProtoDeviceCodec.withRdmaPortals(state, message.getRdmaPortalsList());
        state = ProtoLayoutCodec.read(message, state);
        state = ProtoGroupCodec.read(message, state).withHistory(history(message));
        state = state.withQos(ProtoVolumeCodec.withPriorities(state.qos(), message));
        state = ProtoEventCodec.read(message, ProtoLockCodec.read(message, state));
        state = state.withAccess(state.access().withSso(ProtoSsoCodec.read(message.getSso())));
        state = ProtoInventoryCodec.read(message, state);
        return ProtoCodingCodec.withCodings(state, message.getPoolCodingsList());
    }

    private static void write(Proto.State.Builder message, History history) {
        for (Timeline.Segment segment : history.segments()) {
            message.addSegmentsBuilder()
                    .setTerm(segment.term())
                    .setStart(segment.start())
                    .setId(segment.id());
        }
        history.diverged().forEach(node -> message.addDivergedNodes(node.value()));
        message.setHighestRemovedNode(history.highestRemovedId());
    }

    static FailoverMode failover(String label) {
        return FailoverMode.ofLabel(label)
                .orElseThrow(() -> new WireFormatException("an unknown failover setting"));
    }

    private static History history(Proto.State message) {
        TreeSet<NodeId> diverged = new TreeSet<>();
        message.getDivergedNodesList().forEach(node -> diverged.add(new NodeId(node)));
        return new History(
                message.getSegmentsList().stream()
                        .map(each ->
                                new Timeline.Segment(each.getTerm(), each.getStart(), each.getId()))
                        .toList(),
                diverged,
                message.getHighestRemovedNode());
    }

    private static Pool changed(ControlState state, Proto.PoolChanges changes) {
        Pool pool = state.pools().get(changes.getPool());
        int wanted = changes.getInSyncMinWanted();
        if (pool == null || wanted < pool.inSyncMin() || wanted > pool.replicas()) {
            throw new WireFormatException(
                    "a minimum of " + wanted + " replicas for pool " + changes.getPool());
        }
        return pool.with(new Striping(changes.getInitialGroups(), pool.pgCount()))
                .withReplicas(pool.replicas(), pool.inSyncMin(), wanted);
    }

    private static Access withCreators(Access access, List<Proto.TokenCreator> creators) {
        TreeMap<String, ApiToken> tokens = new TreeMap<>(access.tokens());
        for (Proto.TokenCreator entry : creators) {
            ApiToken token = tokens.get(entry.getToken());
            if (token == null || !token.creator().isEmpty()) {
                throw new WireFormatException("a creator of a missing token, or two of one token");
            }
            tokens.put(token.name(), token.withCreator(entry.getCreator()));
        }
        return new Access(tokens, access.nodeKeys(), access.revokedKeys());
    }
}
