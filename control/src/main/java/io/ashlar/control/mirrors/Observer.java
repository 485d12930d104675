package io.ashlar.control.mirrors;

import io.ashlar.api.Schemas.PeerExtras;
import io.ashlar.api.Schemas.PeerReport;
import io.ashlar.api.Schemas.PeerVolume;
import io.ashlar.common.VolumeId;
import io.ashlar.metadata.mirrors.Mirror;
import io.ashlar.metadata.mirrors.MirrorAttributes;
import io.ashlar.metadata.mirrors.MirrorObservations;
import io.ashlar.metadata.projects.Projects;
import io.ashlar.metadata.state.ControlState;
import java.util.List;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;

/** Derives a mirror's {@link MirrorObservations} from the peer's report. Pure. */
final class Observer {
    private Observer() {}

    static MirrorObservations of(
            ControlState state, Mirror mirror, PeerReport peer, String snapshotError) {
        PeerExtras extras = peer.extras();
        return new MirrorObservations(
                mirror.extras().observed().noPointSinceMillis(),
                volumes(mirror, extras.backedUp()),
                volumes(mirror, extras.scheduled()),
                namesOnPeer(state, mirror, peer),
                snapshotError,
                PeerClient.printable(extras.warning()));
    }

    private static SortedSet<VolumeId> volumes(Mirror mirror, List<UUID> keys) {
        SortedSet<VolumeId> volumes = new TreeSet<>();
        keys.forEach(key -> mirror.volume(key).ifPresent(volumes::add));
        return volumes;
    }

    /** A rename that the next point will carry is not a difference. */
    private static SortedMap<VolumeId, String> namesOnPeer(
            ControlState state, Mirror mirror, PeerReport peer) {
        SortedMap<VolumeId, MirrorAttributes> atPoint = mirror.extras().attributes();
        boolean hasArrived =
                mirror.role().sends()
                        && PeerReports.role(peer) == Mirror.Role.DESTINATION
                        && !peer.points().isEmpty()
                        && mirror.newest()
                                .filter(point -> point.id().equals(peer.points().getLast().id()))
                                .isPresent();
        if (!hasArrived) {
            return mirror.extras().observed().namesOnPeer(); // a destination's rules set them
        }
        SortedMap<VolumeId, String> names = new TreeMap<>();
        for (PeerVolume volume : peer.volumes()) {
            mirror.volume(volume.key())
                    .ifPresent(id -> {
                        MirrorAttributes sent = atPoint.get(id);
                        String expected = sent == null ? state.volume(id).name() : sent.name();
                        if (!expected.equals(volume.name())
                                && Projects.isWellFormed(volume.name())) {
                            names.put(id, volume.name());
                        }
                    });
        }
        return names;
    }
}
