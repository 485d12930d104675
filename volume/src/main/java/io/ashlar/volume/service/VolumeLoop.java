package io.ashlar.volume.service;

import io.ashlar.common.ProcessId;
import io.ashlar.common.Shard;
import io.ashlar.metadata.MetadataClient;
import io.ashlar.metadata.state.ControlState;
import io.ashlar.replication.PeerMessage;
import io.ashlar.volume.LoopShare;
import io.ashlar.volume.ingress.Ingress;
import io.ashlar.volume.owner.Owner;
import io.ashlar.volume.paths.ChangeWatch;
import io.ashlar.volume.paths.Liveness;
import io.ashlar.volume.wire.ToIngress;
import io.ashlar.volume.wire.ToOwner;
import io.ashlar.volume.wire.Transfer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One event loop's owner and ingress. Loops share no volume state, and communicate only by
 * messages, as nodes do.
 *
 * @param shard the loop, which owns all of this state
 */
record VolumeLoop(
        Shard shard,
        LoopShare share,
        Owner owner,
        Ingress ingress,
        ChangeWatch changes,
        Liveness liveness,
        MetadataClient metadata) {
    private static final Logger LOG = LoggerFactory.getLogger(VolumeLoop.class);

    void onView(ControlState view) {
        owner.onView(view);
        ingress.onView(view);
        checkChanges(view);
    }

    void onTimer() {
        owner.onTimer();
        ingress.onTimer();
        checkChanges(metadata.state());
    }

    private void checkChanges(ControlState view) {
        changes.check(view, liveness.alive(), metadata.isInTouch());
    }

    void onMessage(ProcessId from, PeerMessage message) {
        switch (message) {
            case ToOwner toOwner -> owner.onMessage(from, toOwner);
            case Transfer transfer -> owner.onTransfer(from, transfer);
            case ToIngress toIngress -> ingress.onMessage(from, toIngress);
            default -> LOG.warn("{} sent a {} to volumes", from, message.getClass());
        }
    }

    void onConnected(ProcessId peer) {
        ingress.onConnected(peer);
        owner.onConnected(peer);
    }
}
