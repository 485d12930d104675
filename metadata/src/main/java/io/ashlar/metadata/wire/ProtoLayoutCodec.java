package io.ashlar.metadata.wire;

import io.ashlar.common.DeviceId;
import io.ashlar.common.NodeId;
import io.ashlar.common.data.DeviceClass;
import io.ashlar.common.data.WireFormatException;
import io.ashlar.metadata.cluster.ClusterCommand;
import io.ashlar.metadata.cluster.NodeRecord;
import io.ashlar.metadata.cluster.NodeTraits;
import io.ashlar.metadata.cluster.Pool;
import io.ashlar.metadata.cluster.PoolLayout;
import io.ashlar.metadata.cluster.SiteBook;
import io.ashlar.metadata.model.Command;
import io.ashlar.metadata.state.ControlState;
import io.ashlar.metadata.wire.proto.Proto;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The commands and state of {@code control.proto} that concern witnesses, sites and device classes.
 */
final class ProtoLayoutCodec {
    private ProtoLayoutCodec() {}

    static Proto.DescribeNode toMessage(ClusterCommand.DescribeNode command) {
        return Proto.DescribeNode.newBuilder()
                .setAnnounce(NestedCommands.write(command.announce()))
                .setTraits(toMessage(command.announce().node(), command.traits()))
                .build();
    }

    static Command read(Proto.DescribeNode message) {
        return new ClusterCommand.DescribeNode(
                NestedCommands.read(message.getAnnounce(), ClusterCommand.Announce.class),
                traits(message.getTraits()));
    }

    static Proto.DeviceClass toMessage(
            NodeId node, DeviceId device, Optional<DeviceClass> deviceClass) {
        return Proto.DeviceClass.newBuilder()
                .setDevice(ProtoDeviceCodec.toMessage(node, device))
                .setName(text(deviceClass))
                .build();
    }

    static ClusterCommand.SetDeviceClass read(Proto.DeviceClass message) {
        return new ClusterCommand.SetDeviceClass(
                ProtoDeviceCodec.node(message.getDevice()),
                ProtoDeviceCodec.device(message.getDevice()),
                deviceClass(message.getName()));
    }

    static Proto.WithLayout toMessage(Command change, PoolLayout layout) {
        return Proto.WithLayout.newBuilder()
                .setChange(NestedCommands.write(change))
                .setLayout(toMessage(0, layout))
                .build();
    }

    static Command readCreation(Proto.WithLayout message) {
        return new ClusterCommand.CreatePoolWithLayout(
                NestedCommands.read(message.getChange(), ClusterCommand.CreatePool.class),
                layout(message.getLayout()));
    }

    static Command readChange(Proto.WithLayout message) {
        return new ClusterCommand.SetLayout(
                NestedCommands.read(message.getChange(), ClusterCommand.SetReplicas.class),
                layout(message.getLayout()));
    }

    static void write(Proto.State.Builder message, ControlState state) {
        for (NodeRecord node : state.nodes().values()) {
            if (!node.traits().equals(NodeTraits.NONE)) {
                message.addNodeTraits(toMessage(node.id(), node.traits()));
            }
            if (!node.settings().site().isEmpty()) {
                message.addNodeSitesBuilder()
                        .setNode(node.id().value())
                        .setSite(node.settings().site());
            }
            message.addAllDeviceClasses(toMessages(node.id(), node.settings().classes()));
        }
        for (Pool pool : state.pools().values()) {
            if (!pool.layout().equals(PoolLayout.ANY)) {
                message.addPoolLayouts(toMessage(pool.id(), pool.layout()));
            }
        }
        state.sites()
                .hosts()
                .forEach((host, site) -> message.addHostSitesBuilder().setHost(host).setSite(site));
        message.setPreferredSite(state.sites().preferred());
    }

    static ControlState read(Proto.State message, ControlState state) {
        for (Proto.NodeTraits each : message.getNodeTraitsList()) {
            state = state.withNode(node(state, each.getNode()).with(traits(each)));
        }
        for (Proto.NodeSite each : message.getNodeSitesList()) {
            NodeRecord node = node(state, each.getNode());
            state = state.withNode(node.with(node.settings().withSite(each.getSite())));
        }
        for (Proto.DeviceClass each : message.getDeviceClassesList()) {
            NodeRecord node = node(state, each.getDevice().getNode());
            TreeMap<DeviceId, DeviceClass> classes = new TreeMap<>(node.settings().classes());
            classes.putAll(classes(List.of(each)));
            state = state.withNode(node.with(node.settings().withClasses(classes)));
        }
        for (Proto.PoolLayout each : message.getPoolLayoutsList()) {
            Pool pool = state.pools().get(each.getPool());
            if (pool == null) {
                throw new WireFormatException("a layout of the missing pool " + each.getPool());
            }
            state = state.withPool(pool.with(layout(each)), List.of());
        }
        TreeMap<String, String> hosts = new TreeMap<>();
        message.getHostSitesList().forEach(each -> hosts.put(each.getHost(), each.getSite()));
        return state.withSites(
                new SiteBook(message.getPreferredSite(), Collections.unmodifiableSortedMap(hosts)));
    }

    private static NodeRecord node(ControlState state, int id) {
        NodeRecord node = state.nodes().get(new NodeId(id));
        if (node == null) {
            throw new WireFormatException("traits or settings of the missing node " + id);
        }
        return node;
    }

    private static Proto.NodeTraits toMessage(NodeId node, NodeTraits traits) {
        return Proto.NodeTraits.newBuilder()
                .setNode(node.value())
                .setIsWitness(traits.isWitness())
                .setSite(traits.site())
                .addAllClasses(toMessages(node, traits.classes()))
                .build();
    }

    private static NodeTraits traits(Proto.NodeTraits message) {
        return new NodeTraits(
                message.getIsWitness(), message.getSite(), classes(message.getClassesList()));
    }

    private static List<Proto.DeviceClass> toMessages(
            NodeId node, SortedMap<DeviceId, DeviceClass> classes) {
        return classes.entrySet().stream()
                .map(each -> toMessage(node, each.getKey(), Optional.of(each.getValue())))
                .toList();
    }

    private static SortedMap<DeviceId, DeviceClass> classes(List<Proto.DeviceClass> messages) {
        TreeMap<DeviceId, DeviceClass> classes = new TreeMap<>();
        for (Proto.DeviceClass each : messages) {
            classes.put(
                    ProtoDeviceCodec.device(each.getDevice()),
                    deviceClass(each.getName())
                            .orElseThrow(
                                    () -> new WireFormatException("a device without its class")));
        }
        return classes;
    }

    private static Proto.PoolLayout toMessage(int pool, PoolLayout layout) {
        return Proto.PoolLayout.newBuilder()
                .setPool(pool)
                .addAllSites(layout.sites())
                .setDeviceClass(text(layout.deviceClass()))
                .setFragmentClass(text(layout.fragmentClass()))
                .build();
    }

    private static PoolLayout layout(Proto.PoolLayout message) {
        return new PoolLayout(
                message.getSitesList(),
                deviceClass(message.getDeviceClass()),
                deviceClass(message.getFragmentClass()));
    }

    private static String text(Optional<DeviceClass> deviceClass) {
        return deviceClass.map(DeviceClass::text).orElse("");
    }

    private static Optional<DeviceClass> deviceClass(String text) {
        Optional<DeviceClass> named = DeviceClass.named(text);
        if (!text(named).equals(text)) {
            throw new WireFormatException("an unknown device class");
        }
        return named;
    }
}
