package io.ashlar.volume;

import io.ashlar.common.VolumeId;
import io.ashlar.metadata.model.Command;
import io.ashlar.metadata.model.Outcome;
import java.util.List;
import java.util.SortedMap;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Changes volumes' layers, for the admin API. Host commands are briefly held, and none fails.
 * Thread-safe.
 */
public interface VolumeSnapshots {
    /**
     * Takes snapshots or rolls back while the volumes' owners hold, at a single point in time. A
     * snapshot contains every write acknowledged before this call, and none sent after it
     * completes. If it contains a write to one volume, it also contains every write to any of the
     * volumes that was acknowledged before that one was sent.
     *
     * <p>Hosts must have stopped using a volume that is rolled back.
     *
     * @param volumes distinct volumes
     * @param command builds the Raft command, conditional on the access epochs at which the owners
     *     hold; called on one of this node's threads, once per attempt
     * @param done called once, on {@code executor}. After an unknown outcome, check whether the
     *     snapshot exists
     */
    void change(
            List<VolumeId> volumes,
            Function<SortedMap<VolumeId, Long>, Command> command,
            Executor executor,
            Consumer<Outcome> done);
}
