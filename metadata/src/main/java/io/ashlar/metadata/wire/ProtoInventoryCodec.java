package io.ashlar.metadata.wire;

import com.google.protobuf.ByteString;
import io.ashlar.common.DeviceId;
import io.ashlar.common.NodeId;
import io.ashlar.common.PgId;
import io.ashlar.common.ProcessId;
import io.ashlar.common.VolumeId;
import io.ashlar.common.data.WireFormatException;
import io.ashlar.metadata.cluster.ClusterCommand;
import io.ashlar.metadata.cluster.FragmentInventory;
import io.ashlar.metadata.cluster.GroupDamage;
import io.ashlar.metadata.cluster.Pool;
import io.ashlar.metadata.cluster.PoolDamage;
import io.ashlar.metadata.model.Command;
import io.ashlar.metadata.state.ControlState;
import io.ashlar.metadata.wire.proto.Proto;
import java.util.List;
import java.util.TreeMap;
import java.util.UUID;

/** The commands and state of {@code control.proto} for fragment inventories and recorded damage. */
final class ProtoInventoryCodec {
    private ProtoInventoryCodec() {}

    static Proto.ReportStripes toMessage(ClusterCommand.ReportInventory command) {
        return ProtoCodingCodec.toMessage(
                new ClusterCommand.ReportStripes(
                        command.pg(), command.primaryEpoch(), command.round()));
    }

    static Command read(Proto.ReportStripes message) {
        ClusterCommand.ReportStripes report = ProtoCodingCodec.read(message);
        return new ClusterCommand.ReportInventory(
                report.pg(), report.primaryEpoch(), report.revision());
    }

    static Proto.ReportDamage toMessage(ClusterCommand.ReportDamage command) {
        return Proto.ReportDamage.newBuilder()
                .setDamage(toMessage(command.pg(), command.damage()))
                .setPrimaryEpoch(command.primaryEpoch())
                .build();
    }

    static Command read(Proto.ReportDamage message) {
        return new ClusterCommand.ReportDamage(
                groupOf(message.getDamage()), message.getPrimaryEpoch(), read(message.getDamage()));
    }

    static Proto.ReportHolders toMessage(ClusterCommand.ReportHolders command) {
        NodeId node = command.process().node();
        var message =
                Proto.ReportHolders.newBuilder()
                        .setPool(command.pool())
                        .setNode(node.value())
                        .setIncarnation(command.process().incarnation());
        command.seals()
                .forEach((device, seal) ->
                        message.addSealsBuilder()
                                .setDevice(ProtoDeviceCodec.toMessage(node, device))
                                .setIncarnation(seal));
        return message.build();
    }

    static Command read(Proto.ReportHolders message) {
        TreeMap<DeviceId, Long> seals = new TreeMap<>();
        message.getSealsList()
                .forEach(seal ->
                        seals.put(
                                ProtoDeviceCodec.device(seal.getDevice()), seal.getIncarnation()));
        return new ClusterCommand.ReportHolders(
                message.getPool(),
                new ProcessId(new NodeId(message.getNode()), message.getIncarnation()),
                seals);
    }

    static void write(Proto.State.Builder message, ControlState state) {
        for (Pool pool : state.pools().values()) {
            if (!pool.inventory().equals(FragmentInventory.NONE)) {
                message.addFragmentInventories(toMessage(pool.id(), pool.inventory()));
            }
            pool.damage()
                    .groups()
                    .forEach((group, damage) ->
                            message.addGroupDamage(toMessage(new PgId(pool.id(), group), damage)));
        }
    }

    static ControlState read(Proto.State message, ControlState state) {
        for (Proto.FragmentInventory each : message.getFragmentInventoriesList()) {
            state = state.withPool(pool(state, each.getPool()).with(read(each)), List.of());
        }
        TreeMap<Integer, TreeMap<Integer, GroupDamage>> byPool = new TreeMap<>();
        for (Proto.GroupDamage each : message.getGroupDamageList()) {
            byPool.computeIfAbsent(each.getPool(), _ -> new TreeMap<>())
                    .put(each.getGroup(), read(each));
        }
        for (var each : byPool.entrySet()) {
            state =
                    state.withPool(
                            pool(state, each.getKey()).with(new PoolDamage(each.getValue())),
                            List.of());
        }
        return state;
    }

    private static Pool pool(ControlState state, int id) {
        Pool pool = state.pools().get(id);
        if (pool == null) {
            throw new WireFormatException("an inventory or damage of the missing pool " + id);
        }
        return pool;
    }

    private static Proto.FragmentInventory toMessage(int pool, FragmentInventory inventory) {
        var message =
                Proto.FragmentInventory.newBuilder()
                        .setPool(pool)
                        .setRound(inventory.round())
                        .setHasRemnants(inventory.hasRemnants());
        inventory
                .holders()
                .forEach((device, holder) ->
                        message.addHoldersBuilder()
                                .setDeviceHigh(device.value().getMostSignificantBits())
                                .setDeviceLow(device.value().getLeastSignificantBits())
                                .setIncarnation(holder.incarnation())
                                .setSlot(holder.slot())
                                .setIsVerified(holder.isVerified())
                                .setUnit(holder.unit()));
        inventory
                .unchecked()
                .forEachPool((_, bits) -> message.setUnchecked(ByteString.copyFrom(bits)));
        return message.build();
    }

    private static FragmentInventory read(Proto.FragmentInventory message) {
        TreeMap<DeviceId, FragmentInventory.Holder> holders = new TreeMap<>();
        for (Proto.Holder each : message.getHoldersList()) {
            holders.put(
                    new DeviceId(new UUID(each.getDeviceHigh(), each.getDeviceLow())),
                    new FragmentInventory.Holder(
                            each.getSlot(),
                            each.getIncarnation(),
                            each.getIsVerified(),
                            each.getUnit()));
        }
        return new FragmentInventory(
                holders,
                message.getRound(),
                ProtoCodingCodec.groups(message.getPool(), message.getUnchecked()),
                message.getHasRemnants());
    }

    private static Proto.GroupDamage toMessage(PgId group, GroupDamage damage) {
        var message =
                Proto.GroupDamage.newBuilder()
                        .setPool(group.pool())
                        .setGroup(group.index())
                        .setIsPartial(damage.isPartial());
        damage.maps()
                .forEach(map ->
                        message.addMapsBuilder()
                                .setVolume(map.volume().value())
                                .setIndex(map.index())
                                .setLayer(map.layer())
                                .setFollowsLoss(map.followsLoss()));
        for (GroupDamage.Range range : damage.ranges()) {
            message.addRangesBuilder()
                    .setKind(range.kind().ordinal())
                    .setVolume(range.volume().value())
                    .setFirst(range.first())
                    .setEnd(range.end())
                    .setBlocks(range.blocks())
                    .setIsCurrent(range.isCurrent())
                    .setFragments(range.fragments());
        }
        return message.build();
    }

    private static PgId groupOf(Proto.GroupDamage message) {
        return new PgId(message.getPool(), message.getGroup());
    }

    private static GroupDamage read(Proto.GroupDamage message) {
        return new GroupDamage(
                message.getRangesList().stream().map(ProtoInventoryCodec::read).toList(),
                message.getIsPartial(),
                message.getMapsList().stream()
                        .map(map ->
                                new GroupDamage.MapLoss(
                                        new VolumeId(map.getVolume()),
                                        map.getIndex(),
                                        map.getLayer(),
                                        map.getFollowsLoss()))
                        .toList());
    }

    private static GroupDamage.Range read(Proto.DamagedRange message) {
        GroupDamage.Kind[] kinds = GroupDamage.Kind.values();
        if (message.getKind() < 0 || message.getKind() >= kinds.length) {
            throw new WireFormatException("damage of kind " + message.getKind());
        }
        return new GroupDamage.Range(
                kinds[message.getKind()],
                new VolumeId(message.getVolume()),
                message.getFirst(),
                message.getEnd(),
                message.getBlocks(),
                message.getIsCurrent(),
                message.getFragments());
    }
}
