package io.ashlar.control.mirrors;

import static io.ashlar.control.mirrors.MirrorOperations.require;

import io.ashlar.api.Schemas;
import io.ashlar.api.Schemas.PeerVolume;
import io.ashlar.common.VolumeId;
import io.ashlar.control.core.ControlAccess;
import io.ashlar.control.core.ControlException;
import io.ashlar.control.core.Lookup;
import io.ashlar.metadata.mirrors.Mirror;
import io.ashlar.metadata.mirrors.MirrorChange;
import io.ashlar.metadata.mirrors.MirrorCommand;
import io.ashlar.metadata.mirrors.MirrorPeer;
import io.ashlar.metadata.model.Names;
import io.ashlar.metadata.state.ControlState;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;

/** Creates mirrors and changes their settings, after checks on both clusters. */
record MirrorDefinitions(ControlAccess control, MirrorServices services) {
    static final Mirror.Settings DEFAULTS = new Mirror.Settings(60, 0, false);

    void create(ControlState state, String name, Schemas.SetMirror request) {
        if (request.volumes() == null || request.volumes().isEmpty()) {
            throw ControlException.notFound(
                    "there is no mirror " + Names.quoted(name), "name its volumes to create it");
        }
        String peer = request.peer() != null ? request.peer() : onlyPeer(state);
        var command =
                new MirrorCommand.CreateMirror(
                        name,
                        control.env().newId(),
                        peer,
                        keyed(state, request.volumes()),
                        Objects.requireNonNullElse(request.pool(), "default"),
                        settings(DEFAULTS, request));
        control.check(command);
        checkWithPeer(
                state,
                peer,
                command.id(),
                new Schemas.PeerOffer(
                        name,
                        command.pool(),
                        PeerReports.volumes(state, command.volumes()),
                        true,
                        true));
        control.submit(command);
        if (Boolean.TRUE.equals(request.snapshots())) {
            control.submit(
                    new MirrorCommand.ChangeMirror(
                            command.id(),
                            0,
                            Collections.emptySortedMap(),
                            new MirrorChange.SetSnapshots(true)));
        }
    }

    private static String onlyPeer(ControlState state) {
        SortedMap<String, MirrorPeer> peers = state.mirrors().peers();
        if (peers.size() != 1) {
            throw ControlException.invalid(
                    "this cluster has " + peers.size() + " peers",
                    peers.isEmpty()
                            ? "pair it with 'ashlar mirror peer invite'"
                            : "name one with --peer");
        }
        return peers.firstKey();
    }

    void change(ControlState state, Mirror mirror, Schemas.SetMirror request) {
        require(
                request.peer() == null || request.peer().equals(mirror.peer()),
                mirror,
                "its peer is " + mirror.peer(),
                "delete it to mirror to another");
        Mirror.Settings settings = settings(mirror.settings(), request);
        boolean hasSnapshots =
                Objects.requireNonNullElse(request.snapshots(), mirror.extras().hasSnapshots());
        boolean changesSnapshots = hasSnapshots != mirror.extras().hasSnapshots();
        require(
                mirror.role().sends()
                        || (settings.rpoSeconds() == mirror.settings().rpoSeconds()
                                && settings.bytesPerSecond() == mirror.settings().bytesPerSecond()
                                && !changesSnapshots),
                mirror,
                "this cluster is not the source",
                "change the RPO, the rate and the snapshots there");
        String peerPool = mirror.offeredPool().orElse(mirror.pool());
        List<MirrorChange> changes = new ArrayList<>(List.of(new MirrorChange.Configure(settings)));
        if (request.pool() != null) {
            poolChange(mirror, request.pool()).ifPresent(changes::add);
        }
        if (changesSnapshots) {
            changes.add(new MirrorChange.SetSnapshots(hasSnapshots));
        }
        SortedMap<VolumeId, UUID> volumes =
                request.volumes() == null ? mirror.volumes() : keyed(state, request.volumes());
        if (!volumes.keySet().equals(mirror.volumes().keySet())) {
            changes.add(new MirrorChange.SetVolumes(volumes));
        }
        services.commands().check(mirror, changes);
        SortedMap<VolumeId, UUID> added = new TreeMap<>(volumes);
        added.keySet().removeAll(mirror.volumes().keySet());
        if (!added.isEmpty()) {
            checkWithPeer(
                    state,
                    mirror.peer(),
                    mirror.id(),
                    new Schemas.PeerOffer(
                            mirror.name(),
                            peerPool,
                            PeerReports.volumes(state, added),
                            true,
                            true));
        }
        services.commands().submitAll(mirror, changes);
    }

    /** Only the destination moves its copies, so a source can only name the pool that they have. */
    private Optional<MirrorChange> poolChange(Mirror mirror, String pool) {
        if (!mirror.role().sends()) {
            return pool.equals(mirror.pool())
                    ? Optional.empty()
                    : Optional.of(new MirrorChange.SetPool(pool));
        }
        String present =
                mirror.offeredPool().isPresent()
                        ? mirror.offeredPool().get()
                        : services.peers().of(mirror.peer()).report(mirror.id()).pool();
        require(
                pool.equals(present),
                mirror,
                "the peer keeps its copies in pool " + PeerClient.printable(present),
                "move them there with 'ashlar volume move-pool', and then run this there");
        return Optional.empty();
    }

    private void checkWithPeer(
            ControlState state, String peer, UUID mirror, Schemas.PeerOffer offer) {
        boolean isOpen = PeerClients.link(state, peer).caFingerprint().isEmpty();
        for (PeerVolume volume : Objects.requireNonNull(offer.volumes())) {
            if (isOpen && volume.encrypted()) {
                throw ControlException.invalid(
                        "volume "
                                + volume.name()
                                + " is encrypted, and the link between open clusters is not",
                        "secure both clusters, and pair them again");
            }
        }
        services.peers().of(peer).offer(mirror, offer);
    }

    private SortedMap<VolumeId, UUID> keyed(ControlState state, List<String> names) {
        SortedMap<VolumeId, UUID> volumes = new TreeMap<>();
        names.forEach(name ->
                volumes.put(
                        Lookup.volume(state, String.valueOf(name)).id(), control.env().newId()));
        return volumes;
    }

    private static Mirror.Settings settings(Mirror.Settings old, Schemas.SetMirror request) {
        return new Mirror.Settings(
                Objects.requireNonNullElse(request.rpoSeconds(), old.rpoSeconds()),
                Objects.requireNonNullElse(request.bytesPerSecond(), old.bytesPerSecond()),
                Objects.requireNonNullElse(request.paused(), old.isPaused()));
    }
}
