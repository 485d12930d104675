package io.ashlar.metadata.legacy.formats;

import io.ashlar.common.NodeId;
import io.ashlar.common.data.Wire;
import io.ashlar.common.data.WireFormatException;
import io.ashlar.metadata.cluster.NodeRecord;
import io.ashlar.metadata.state.ControllerRanges;
import io.netty.buffer.ByteBuf;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * NVMe addresses, NQNs and controller ranges, within commands and snapshots.
 *
 * <pre>
 * node     as in Fields; its address for NVMe, text
 * nodes    with an address for NVMe, 4; then for each: id, 2; the address, text
 * NQNs     of hosts, 4; then for each: it, text; the host, text
 * ranges   of controller ids that are claimed, 4; then for each: the node, 2; the range, 1
 * </pre>
 */
final class NvmeCodec {
    private static final int NODE_BYTES_MIN = 4;
    private static final int TEXT_BYTES_MIN = 2;
    private static final int RANGE_BYTES = 3;

    private NvmeCodec() {}

    static void writeNode(ByteBuf out, NodeRecord node) {
        Fields.writeNodeRecord(out, node);
        Fields.writeText(out, node.addresses().nvme());
    }

    static NodeRecord readNode(ByteBuf in) {
        NodeRecord node = Fields.readNodeRecord(in);
        return node.withNvme(Fields.readText(in));
    }

    static void writeNodes(ByteBuf out, Collection<NodeRecord> nodes) {
        List<NodeRecord> some = nodes.stream().filter(NodeRecord::hasNvme).toList();
        out.writeInt(some.size());
        for (NodeRecord node : some) {
            Fields.writeNode(out, node.id());
            Fields.writeText(out, node.addresses().nvme());
        }
    }

    /** Adds the NVMe addresses to {@code nodes}. */
    static void readNodes(ByteBuf in, Map<NodeId, NodeRecord> nodes) {
        for (int i = Fields.readStateCount(in, NODE_BYTES_MIN); i > 0; i--) {
            NodeId id = Fields.readNode(in);
            String address = Fields.readText(in);
            NodeRecord node = nodes.get(id);
            if (node == null || node.hasNvme() || address.isEmpty()) {
                throw new WireFormatException("an NVMe address of " + id + ", which has none");
            }
            nodes.put(id, node.withNvme(address));
        }
    }

    static void writeNqns(ByteBuf out, SortedMap<String, String> nqns) {
        out.writeInt(nqns.size());
        nqns.forEach((nqn, host) -> {
            Fields.writeText(out, nqn);
            Fields.writeText(out, host);
        });
    }

    static SortedMap<String, String> readNqns(ByteBuf in, Set<String> hosts) {
        TreeMap<String, String> nqns = new TreeMap<>();

        for (int i = Fields.readStateCount(in, 2 * TEXT_BYTES_MIN); i > 0; i--) {
            String nqn = Fields.readText(in);
            String host = Fields.readText(in);
            if (!hosts.contains(host) || nqns.put(nqn, host) != null) {
                throw new WireFormatException(nqn + " is a name of " + host + ", which has none");
            }
        }
        return Collections.unmodifiableSortedMap(nqns);
    }

    static void writeRanges(ByteBuf out, Collection<NodeRecord> nodes) {
        List<NodeRecord> some = nodes.stream().filter(n -> n.controllerRange() != 0).toList();
        out.writeInt(some.size());
        for (NodeRecord node : some) {
            Fields.writeNode(out, node.id());
            out.writeByte(node.controllerRange());
        }
    }

    /** Gives the nodes the ranges that they have claimed. */
    static void readRanges(ByteBuf in, Map<NodeId, NodeRecord> nodes) {
        for (int i = Fields.readStateCount(in, RANGE_BYTES); i > 0; i--) {
            NodeId id = Fields.readNode(in);
            int range = Wire.readByte(in);
            NodeRecord node = nodes.get(id);
            if (node == null
                    || node.controllerRange() != 0
                    || range < 1
                    || range > ControllerRanges.COUNT) {
                throw new WireFormatException("controller range " + range + " of " + id);
            }
            nodes.put(id, node.withControllerRange(range));
        }
    }
}
