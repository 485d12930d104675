package io.ashlar.volume.ingress;

import io.ashlar.common.Shard;
import io.ashlar.volume.ConnectionProof;
import io.ashlar.volume.HostConnection;
import io.ashlar.volume.HostConnections;
import io.ashlar.volume.IoError;
import io.ashlar.volume.IoResult;
import java.util.HashMap;
import java.util.Map;

/**
 * The outstanding commands of an association's connections on one shard. Owned by that shard. A
 * command and its abort both leave from here, so the abort cannot reach the ingress first.
 */
final class ShardConnections implements HostConnections {
    final AssociationPort association;
    final Shard shard;
    private final Map<Long, PendingCommand> pending = new HashMap<>();

    ShardConnections(AssociationPort association, Shard shard) {
        this.association = association;
        this.shard = shard;
    }

    void onSubmitted(PendingCommand command) {
        pending.put(command.number, command);
    }

    void onAnswered(PendingCommand command, IoResult result) {
        pending.remove(command.number);
        association.onAnswered(command, result);
    }

    @Override
    public HostConnection openConnection(ConnectionProof proof) {
        assert shard.isCurrent();
        return association.open(this, proof);
    }

    @Override
    public void abort(long command, Runnable done) {
        assert shard.isCurrent();
        association.comparisons().onAborted();
        PendingCommand pendingCommand = pending.get(command);
        if (pendingCommand == null) {
            shard.execute(done);
            return;
        }
        Runnable settled =
                () ->
                        shard.execute(() -> {
                            pendingCommand.answer(new IoResult.Failed(IoError.ABORTED));
                            done.run();
                        });
        association.onIngressOf(
                pendingCommand.volume(), (ingress, _) -> ingress.abort(pendingCommand, settled));
    }
}
