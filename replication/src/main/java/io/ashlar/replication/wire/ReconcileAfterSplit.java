package io.ashlar.replication.wire;

import io.ashlar.common.FormatVersion;
import io.ashlar.common.PgId;
import io.ashlar.common.data.Wire;
import io.netty.buffer.ByteBuf;

/**
 * The reconcile request of a pool that has been split. A member promises only once it has split its
 * replica as far (docs/protocol.md, "Splits").
 *
 * @param groupCount the pool's number of groups in the sender's term
 */
public record ReconcileAfterSplit(int groupCount, GroupMessage.ReconcileRequest request)
        implements GroupMessage {
    static final int TYPE = 0x0116;

    @Override
    public PgId pg() {
        return request.pg();
    }

    @Override
    public int type() {
        return TYPE;
    }

    @Override
    public int wireVersion() {
        return FormatVersion.numbered(2).wire();
    }

    @Override
    public void encode(ByteBuf out) {
        request.encode(out.writeInt(groupCount));
    }

    static ReconcileAfterSplit decode(ByteBuf in) {
        return new ReconcileAfterSplit(Wire.readInt(in), GroupMessage.ReconcileRequest.decode(in));
    }
}
