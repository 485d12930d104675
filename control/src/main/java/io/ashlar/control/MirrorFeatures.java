package io.ashlar.control;

import io.ashlar.control.access.KeyOperations;
import io.ashlar.control.contents.ImportWrites;
import io.ashlar.control.contents.TransferThrottle;
import io.ashlar.control.core.ApiSecurity;
import io.ashlar.control.core.ControlAccess;
import io.ashlar.control.mirrors.MirrorCommands;
import io.ashlar.control.mirrors.MirrorOperations;
import io.ashlar.control.mirrors.MirrorServices;
import io.ashlar.control.mirrors.PairingOperations;
import io.ashlar.control.mirrors.PeerClient;
import io.ashlar.control.mirrors.PeerClients;
import io.ashlar.control.mirrors.PeerOperations;
import io.ashlar.control.mirrors.PointReader;
import java.util.Optional;

/** Mirrors, and the pairing with their peers. */
public final class MirrorFeatures {
    public final MirrorServices mirrorServices;
    public final PairingOperations pairing;
    public final MirrorOperations mirrors;
    public final PeerOperations mirrorPeers;

    MirrorFeatures(
            ControlAccess control,
            LocalNode local,
            PeerClient.Connector connector,
            Optional<ApiSecurity> security,
            KeyOperations keys,
            MirrorCommands commands,
            TransferThrottle throttle) {

        mirrorServices =
                new MirrorServices(
                        control,
                        commands,
                        new PeerClients(control, () -> local.keys().get().keys(), connector),
                        PointReader.of(control, local.groups(), throttle),
                        new ImportWrites(local.importWriter(), control.env().clock()),
                        throttle);
        pairing = new PairingOperations(control, keys, connector, security);
        mirrors = new MirrorOperations(control, mirrorServices);
        mirrorPeers = new PeerOperations(control, mirrorServices);
    }
}
