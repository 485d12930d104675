package io.ashlar.control.mirrors;

import io.ashlar.api.Schemas;
import io.ashlar.common.Sizes;
import io.ashlar.common.VolumeId;
import io.ashlar.control.core.Caller;
import io.ashlar.control.core.ControlAccess;
import io.ashlar.control.core.ControlException;
import io.ashlar.control.core.Lookup;
import io.ashlar.metadata.mirrors.Mirror;
import io.ashlar.metadata.mirrors.MirrorCommand;
import io.ashlar.metadata.model.Limits;
import io.ashlar.metadata.state.ControlState;
import io.ashlar.metadata.state.MirrorQueries;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;
import java.util.concurrent.TimeUnit;

/**
 * What a paired cluster may do here: offer a mirror, and read the state and points of its own
 * mirrors.
 */
public record PeerOperations(ControlAccess control, MirrorServices services) {
    private static final long DIGEST_NANOS = TimeUnit.SECONDS.toNanos(1);

    public Schemas.PeerReport report(Caller.OfPeer caller, UUID id) {
        ControlState state = control.current();
        return PeerReports.of(state, mirror(state, caller, id));
    }

    private static String peerOf(Caller.OfPeer caller) {
        if (!caller.isPaired()) {
            throw ControlException.forbidden(
                    "an invitation can only pair two clusters", "use 'ashlar mirror peer add'");
        }
        return caller.name();
    }

    private static Mirror mirror(ControlState state, Caller.OfPeer caller, UUID id) {
        String peer = peerOf(caller);
        return state.mirrors()
                .withId(id)
                .filter(mirror -> mirror.peer().equals(peer))
                .orElseThrow(() ->
                        ControlException.notFound(
                                "its side of the mirror was deleted",
                                "delete this side too, and create the mirror again if you need it"));
    }

    /** Checks or accepts the offer of a mirror. Returns whether it has created this side. */
    public boolean accept(Caller.OfPeer caller, UUID id, Schemas.PeerOffer offer) {
        String peer = peerOf(caller);

        if (offer.name() == null
                || offer.pool() == null
                || offer.volumes() == null
                || offer.volumes().size() > Limits.VOLUMES_PER_MIRROR_MAX) {
            throw ControlException.invalid(
                    "the offer is incomplete or too large", "use 'ashlar mirror set'");
        }
        Optional<Mirror> known =
                control.current().mirrors().withId(id).filter(mirror -> mirror.peer().equals(peer));
        var create =
                new MirrorCommand.CreateMirror(
                        offer.name(),
                        id,
                        peer,
                        Collections.emptySortedMap(),
                        offer.pool(),
                        MirrorDefinitions.DEFAULTS);
        if (Boolean.TRUE.equals(offer.checkOnly())) {
            if (known.isEmpty()) {
                control.check(create);
            }
            services.commands()
                    .checkCopies(
                            offer.volumes(),
                            known.map(Mirror::pool).orElse(create.pool()),
                            known.map(this::renamable).orElse(Set.of()));
        } else if (known.isEmpty()) {
            control.submitPlain(create);
            return true;
        }
        return false;
    }

    /** The volumes whose names the source's next point can give to others. */
    private Set<VolumeId> renamable(Mirror mirror) {
        Set<VolumeId> volumes = new TreeSet<>();
        if (!mirror.extras().attributes().isEmpty()) {
            volumes.addAll(mirror.volumes().keySet());
            volumes.addAll(MirrorQueries.unclaimedCopies(control.newest(), mirror));
        }
        return volumes;
    }

    public List<Schemas.PeerAttributes> attributes(Caller.OfPeer caller, UUID id, UUID point) {
        Mirror mirror = mirror(control.current(), caller, id);
        if (!mirror.role().sends()
                || mirror.newest().filter(each -> each.id().equals(point)).isEmpty()) {
            throw notOffered();
        }
        return PeerReports.attributes(mirror);
    }

    public List<Schemas.PeerSnapshot> snapshots(Caller.OfPeer caller, UUID id, UUID key) {
        ControlState state = control.current();
        Mirror mirror = mirror(state, caller, id);
        return mirror.volume(key)
                .filter(_ -> mirror.role().sends() && mirror.extras().hasSnapshots())
                .map(volume -> UserSnapshots.list(state, volume))
                .orElseThrow(PeerOperations::notOffered);
    }

    private static ControlException notOffered() {
        return ControlException.notFound("it no longer offers that point", "wait for the next one");
    }

    private PointReader.Local volume(Caller.OfPeer caller, PeerClient.Remote wanted, UUID point) {
        return volume(control.current(), caller, wanted, point);
    }

    private static PointReader.Local volume(
            ControlState state, Caller.OfPeer caller, PeerClient.Remote wanted, UUID point) {
        return offered(state, mirror(state, caller, wanted.mirror()), point, wanted.key())
                .orElseThrow(PeerOperations::notOffered);
    }

    private static Optional<PointReader.Local> offered(
            ControlState state, Mirror mirror, UUID point, UUID key) {
        return PointReader.Local.of(state, mirror, point, key).filter(_ -> mirror.role().sends());
    }

    public Schemas.Extents extents(
            Caller.OfPeer caller, PeerClient.Remote wanted, Optional<UUID> base, long offset) {
        PointReader.Local volume = volume(caller, wanted, wanted.point());
        return services.reader()
                .extents(
                        volume,
                        base.map(point -> volume(caller, wanted, point)),
                        Lookup.offset(offset, volume.snapshot().bytes()));
    }

    /** Compressed; see {@link Window#parse} for the ranges. */
    public byte[] data(Caller.OfPeer caller, PeerClient.Remote wanted, String ranges) {
        // A node without a leader refuses, so that the peer asks another one.
        ControlState state =
                control.viewWith(view ->
                        control.isInTouch()
                                && view.mirrors()
                                        .withId(wanted.mirror())
                                        .flatMap(mirror ->
                                                offered(view, mirror, wanted.point(), wanted.key()))
                                        .isPresent());
        PointReader.Local volume = volume(state, caller, wanted, wanted.point());
        return Window.compress(
                services.reader().read(volume, Window.parse(ranges, volume.snapshot().bytes())));
    }

    public Schemas.PeerDigest digest(Caller.OfPeer caller, PeerClient.Remote wanted, long from) {
        PointReader.Local volume = volume(caller, wanted, wanted.point());
        long bytes = volume.snapshot().bytes();
        long offset = Lookup.offset(from, bytes) / Sizes.BLOCK_BYTES * Sizes.BLOCK_BYTES;
        long end = control.env().nanos() + DIGEST_NANOS;
        return services.reader()
                .digest(volume, offset, bytes, () -> control.env().nanos() - end > 0);
    }
}
