package io.ashlar.node.mirror;

import io.ashlar.node.api.ControlAccess;
import io.ashlar.node.api.snapshots.ImportWrites;
import io.ashlar.node.api.snapshots.TransferThrottle;

/** What the workers and the request handlers of mirrors share. */
public record MirrorServices(
        ControlAccess control,
        MirrorCommands commands,
        PeerClients peers,
        PointReader reader,
        ImportWrites writes,
        TransferThrottle throttle) {}
