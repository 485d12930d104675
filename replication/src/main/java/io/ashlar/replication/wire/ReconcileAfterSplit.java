package io.ashlar.replication.wire;

import io.ashlar.codegen.Encoded;
import io.ashlar.common.PgId;

/**
 * The reconcile request of a pool that has been split. A member promises only once it has split its
 * replica as far (docs/dev/protocol.md, "Splits").
 *
 * @param groupCount the pool's number of groups in the sender's term
 */
@Encoded(type = 0x0116, values = Codec.class)
public record ReconcileAfterSplit(int groupCount, GroupMessage.ReconcileRequest request)
        implements GroupMessage, ReconcileAfterSplitCodec {

    @Override
    public PgId pg() {
        return request.pg();
    }
}
