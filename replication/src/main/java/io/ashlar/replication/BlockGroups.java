package io.ashlar.replication;

import io.ashlar.common.Shard;
import java.util.function.Consumer;

/**
 * The client interface to all placement groups, used by volume owners. It finds each group's
 * primary in the view, and retries a request across failovers and broken streams until its outcome
 * is final. It does not order overlapping requests; the owner serializes them
 * (docs/dev/protocol.md, "One write per block").
 */
public interface BlockGroups {
    /**
     * Submits a request.
     *
     * @param shard runs {@code done}; all requests of one volume come from one shard
     * @param done called once, with the final outcome
     * @return cancels retries and the call of {@code done}. The request may still take effect
     */
    Shard.Cancellable submit(PgRequest request, Shard shard, Consumer<PgReply> done);
}
