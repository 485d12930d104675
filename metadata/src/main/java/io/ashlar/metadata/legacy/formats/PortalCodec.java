package io.ashlar.metadata.legacy.formats;

import io.ashlar.common.NodeId;
import io.ashlar.common.data.Wire;
import io.ashlar.common.data.WireFormatException;
import io.ashlar.metadata.cluster.NodeRecord;
import io.ashlar.metadata.model.Limits;
import io.netty.buffer.ByteBuf;
import java.util.Collection;
import java.util.List;
import java.util.Map;

/**
 * The portals of nodes that have several, within commands and snapshots.
 *
 * <pre>
 * portals  iSCSI portals, 4; each, text; NVMe portals, 4; each, text
 * node     as in Fields; its portals
 * nodes    with several portals, 4; then for each: id, 2; its portals
 * </pre>
 *
 * The lists are complete: they repeat the first portals, which older versions have too.
 */
final class PortalCodec {
    private static final int NODE_BYTES_MIN = 12;

    /**
     * Above {@link Limits#PORTALS_MAX}, so that the rules reject a longer list, not the decoder.
     */
    private static final int PORTALS_MAX = 256;

    private PortalCodec() {}

    static void writeNode(ByteBuf out, NodeRecord node) {
        Fields.writeNodeRecord(out, node);
        writePortals(out, node);
    }

    static NodeRecord readNode(ByteBuf in) {
        return readPortals(in, Fields.readNodeRecord(in));
    }

    static void writeNodes(ByteBuf out, Collection<NodeRecord> nodes) {
        List<NodeRecord> some = nodes.stream().filter(NodeRecord::hasSeveralPortals).toList();
        out.writeInt(some.size());
        for (NodeRecord node : some) {
            Fields.writeNode(out, node.id());
            writePortals(out, node);
        }
    }

    /** Adds the portals to {@code nodes}. */
    static void readNodes(ByteBuf in, Map<NodeId, NodeRecord> nodes) {
        for (int i = Fields.readStateCount(in, NODE_BYTES_MIN); i > 0; i--) {
            NodeId id = Fields.readNode(in);
            NodeRecord node = nodes.get(id);
            if (node == null || node.hasSeveralPortals()) {
                throw new WireFormatException(
                        "portals of " + id + ", which is unknown or repeated");
            }
            nodes.put(id, readPortals(in, node));
        }
    }

    private static void writePortals(ByteBuf out, NodeRecord node) {
        for (List<String> portals :
                List.of(node.addresses().iscsiPortals(), node.addresses().nvmePortals())) {
            Fields.writeAll(out, portals, portal -> Fields.writeText(out, portal));
        }
    }

    private static NodeRecord readPortals(ByteBuf in, NodeRecord node) {
        List<String> iscsi = readList(in);
        List<String> nvme = readList(in);
        if (iscsi.isEmpty() || !iscsi.getFirst().equals(node.addresses().iscsi())) {
            throw new WireFormatException(node.id() + " has two first iSCSI portals, or none");
        }
        NodeRecord complete = node.withPortals(iscsi, nvme);
        if (!complete.hasSeveralPortals()) {
            throw new WireFormatException(node.id() + " has a portal list without a second portal");
        }
        return complete;
    }

    private static List<String> readList(ByteBuf in) {
        return Wire.readList(in, PORTALS_MAX, () -> Fields.readText(in));
    }
}
