package io.ashlar.metadata.cluster;

import io.ashlar.common.DeviceId;
import io.ashlar.common.NodeId;
import io.ashlar.common.ProcessId;
import io.soabase.recordbuilder.core.RecordBuilder;
import java.util.UUID;

/**
 * A member of a placement group: a process of a node with one of its devices. Another incarnation,
 * or another device, is not this member (docs/dev/protocol.md, "Members").
 *
 * @param bootId the host's boot when the member was configured
 */
@RecordBuilder
public record Member(NodeId node, long incarnation, UUID bootId, DeviceId device)
        implements MemberBuilder.With {
    public ProcessId process() {
        return new ProcessId(node, incarnation);
    }
}
