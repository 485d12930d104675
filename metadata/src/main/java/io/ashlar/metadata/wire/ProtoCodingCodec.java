package io.ashlar.metadata.wire;

import com.google.protobuf.ByteString;
import io.ashlar.common.DeviceId;
import io.ashlar.common.ErasureCode;
import io.ashlar.common.NodeId;
import io.ashlar.common.PgId;
import io.ashlar.common.data.WireFormatException;
import io.ashlar.metadata.cluster.ClusterCommand;
import io.ashlar.metadata.cluster.FragmentLayout;
import io.ashlar.metadata.cluster.GroupSet;
import io.ashlar.metadata.cluster.Pool;
import io.ashlar.metadata.cluster.PoolCoding;
import io.ashlar.metadata.model.Command;
import io.ashlar.metadata.state.ControlState;
import io.ashlar.metadata.wire.proto.Proto;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** The commands and state of {@code control.proto} that concern erasure coding. */
final class ProtoCodingCodec {
    private ProtoCodingCodec() {}

    static Proto.SetCoding toMessage(ClusterCommand.SetCoding command) {
        var message =
                Proto.SetCoding.newBuilder()
                        .setPool(command.pool())
                        .setColdSeconds(command.coldSeconds());
        command.code().ifPresent(code -> message.setData(code.data()).setParity(code.parity()));
        return message.build();
    }

    static ClusterCommand.SetCoding read(Proto.SetCoding message) {
        boolean hasCode = message.getData() != 0 || message.getParity() != 0;
        return new ClusterCommand.SetCoding(
                message.getPool(),
                hasCode
                        ? Optional.of(new ErasureCode(message.getData(), message.getParity()))
                        : Optional.empty(),
                message.getColdSeconds());
    }

    static Proto.PlaceFragments toMessage(ClusterCommand.PlaceFragments command) {
        return Proto.PlaceFragments.newBuilder()
                .setPool(command.pool())
                .setExpectedRevision(command.expectedRevision())
                .addAllLayout(toMessages(command.layout()))
                .setIsBalancing(command.isBalancing())
                .build();
    }

    static Command read(Proto.PlaceFragments message) {
        return new ClusterCommand.PlaceFragments(
                message.getPool(),
                message.getExpectedRevision(),
                layout(message.getLayoutList()),
                message.getIsBalancing());
    }

    static Proto.ReportStripes toMessage(ClusterCommand.ReportStripes command) {
        return Proto.ReportStripes.newBuilder()
                .setPool(command.pg().pool())
                .setGroup(command.pg().index())
                .setPrimaryEpoch(command.primaryEpoch())
                .setRevision(command.revision())
                .build();
    }

    static ClusterCommand.ReportStripes read(Proto.ReportStripes message) {
        return new ClusterCommand.ReportStripes(
                new PgId(message.getPool(), message.getGroup()),
                message.getPrimaryEpoch(),
                message.getRevision());
    }

    static List<Proto.PoolCoding> codings(ControlState state) {
        return state.pools().values().stream()
                .filter(pool -> pool.coding().isActive())
                .map(pool -> toMessage(pool.id(), pool.coding()))
                .toList();
    }

    private static Proto.PoolCoding toMessage(int pool, PoolCoding coding) {
        var message =
                Proto.PoolCoding.newBuilder()
                        .setSettings(
                                toMessage(
                                        new ClusterCommand.SetCoding(
                                                pool, coding.code(), coding.coldSeconds())))
                        .addAllLayout(toMessages(coding.layout()))
                        .setParityMin(coding.parityMin())
                        .setIsBalancing(coding.isBalancing())
                        .setRevision(coding.revision());
        coding.holders()
                .forEach((device, node) ->
                        message.addHolders(ProtoDeviceCodec.toMessage(node, device)));
        coding.left().forEachPool((_, bits) -> message.setLeft(ByteString.copyFrom(bits)));
        return message.build();
    }

    static ControlState withCodings(ControlState state, List<Proto.PoolCoding> messages) {
        for (Proto.PoolCoding message : messages) {
            ClusterCommand.SetCoding settings = read(message.getSettings());
            Pool pool = state.pools().get(settings.pool());
            GroupSet left = groups(settings.pool(), message.getLeft());
            if (pool == null || message.getRevision() <= 0) {
                throw new WireFormatException("an invalid coding of pool " + settings.pool());
            }
            TreeMap<DeviceId, NodeId> holders = new TreeMap<>();
            message.getHoldersList()
                    .forEach(each ->
                            holders.put(
                                    ProtoDeviceCodec.device(each), ProtoDeviceCodec.node(each)));
            var coding =
                    new PoolCoding(
                            settings.code(),
                            settings.coldSeconds(),
                            layout(message.getLayoutList()),
                            holders,
                            message.getParityMin(),
                            message.getIsBalancing(),
                            message.getRevision(),
                            left);
            state = state.withPool(pool.with(coding), List.of());
        }
        return state;
    }

    static GroupSet groups(int pool, ByteString bits) {
        GroupSet groups =
                bits.isEmpty()
                        ? GroupSet.EMPTY
                        : GroupSet.ofPools(List.of(Map.entry(pool, bits.toByteArray())));
        if (groups == null) {
            throw new WireFormatException("invalid groups of pool " + pool);
        }
        return groups;
    }

    private static List<Proto.FragmentTarget> toMessages(FragmentLayout layout) {
        return layout.targets().stream()
                .map(target ->
                        Proto.FragmentTarget.newBuilder()
                                .setDevice(
                                        ProtoDeviceCodec.toMessage(target.node(), target.device()))
                                .setDomain(target.domain())
                                .setWeight(target.weight())
                                .setIsOpen(target.isOpen())
                                .build())
                .toList();
    }

    private static FragmentLayout layout(List<Proto.FragmentTarget> messages) {
        return new FragmentLayout(
                messages.stream()
                        .map(each ->
                                new FragmentLayout.Target(
                                        ProtoDeviceCodec.device(each.getDevice()),
                                        ProtoDeviceCodec.node(each.getDevice()),
                                        each.getDomain(),
                                        each.getWeight(),
                                        each.getIsOpen()))
                        .toList());
    }
}
