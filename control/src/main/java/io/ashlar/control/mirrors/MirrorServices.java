package io.ashlar.control.mirrors;

import io.ashlar.control.contents.ImportWrites;
import io.ashlar.control.contents.TransferThrottle;
import io.ashlar.control.core.ControlAccess;

/** What the workers and the request handlers of mirrors share. */
public record MirrorServices(
        ControlAccess control,
        MirrorCommands commands,
        PeerClients peers,
        PointReader reader,
        ImportWrites writes,
        TransferThrottle throttle) {}
