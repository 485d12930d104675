package io.ashlar.node.api.mirrors;

import io.ashlar.api.MirrorSchemas;
import io.ashlar.common.Sizes;
import io.ashlar.common.VolumeId;
import io.ashlar.metadata.command.Command;
import io.ashlar.metadata.state.ControlState;
import io.ashlar.metadata.state.Limits;
import io.ashlar.metadata.state.Mirror;
import io.ashlar.metadata.state.MirrorExtras;
import io.ashlar.metadata.state.Names;
import io.ashlar.node.api.ApiException;
import io.ashlar.node.api.ApiRequest;
import io.ashlar.node.api.ApiResponse;
import io.ashlar.node.api.AuditEvents;
import io.ashlar.node.api.Caller;
import io.ashlar.node.api.ControlAccess;
import io.ashlar.node.api.Routes;
import io.ashlar.node.api.snapshots.SnapshotContents;
import io.ashlar.node.mirror.MirrorServices;
import io.ashlar.node.mirror.PeerReports;
import io.ashlar.node.mirror.PointReader;
import io.ashlar.node.mirror.UserSnapshots;
import io.ashlar.node.mirror.Window;
import java.util.Collections;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;
import java.util.concurrent.TimeUnit;

/**
 * What a paired cluster may do here: offer a mirror, and read the state and points of its own
 * mirrors.
 */
public final class PeerHandlers {
    private static final long DIGEST_NANOS = TimeUnit.SECONDS.toNanos(1);

    private final MirrorServices services;
    private final ControlAccess control;
    private final AuditEvents events;

    public PeerHandlers(MirrorServices services, AuditEvents events) {
        this.services = services;
        this.control = services.control();
        this.events = events;
    }

    public void addRoutes(Routes routes) {
        String one = "/v1/peer/mirrors/{id}";
        routes.get(
                one,
                (r, p) -> {
                    ControlState state = control.current();
                    return ApiResponse.ok(PeerReports.of(state, mirror(state, r, p)));
                });
        routes.addData("POST", one, this::accept);
        routes.get(one + "/points/{point}", this::attributes);
        routes.get(one + "/snapshots/{key}", this::snapshots);
        String volume = one + "/points/{point}/{key}";
        routes.get(volume + "/extents", this::extents);
        routes.addData("GET", volume + "/data", this::data);
        routes.get(volume + "/digest", this::digest);
    }

    private static String peerOf(ApiRequest request) {
        Caller.OfPeer caller = request.caller().peer();
        if (!caller.isPaired()) {
            throw new ApiException(
                    403,
                    "forbidden",
                    "an invitation can only pair two clusters",
                    "use 'ashlar mirror peer add'");
        }
        return caller.name();
    }

    private static Mirror mirror(
            ControlState state, ApiRequest request, Routes.PathParameters path) {
        String peer = peerOf(request);
        return state.mirrors()
                .withId(id(path.get("id")))
                .filter(mirror -> mirror.peer().equals(peer))
                .orElseThrow(() ->
                        ApiException.notFound(
                                "its side of the mirror was deleted",
                                "delete this side too, and create the mirror again if you need it"));
    }

    private static UUID id(String text) {
        try {
            return UUID.fromString(text);
        } catch (IllegalArgumentException _) {
            throw ApiException.invalid(Names.quoted(text) + " is not an id", "give a UUID");
        }
    }

    private ApiResponse accept(ApiRequest request, Routes.PathParameters path) {
        String peer = peerOf(request);
        UUID id = id(path.get("id"));
        var offer = request.body(MirrorSchemas.PeerOffer.class);
        if (offer.name() == null
                || offer.pool() == null
                || offer.volumes() == null
                || offer.volumes().size() > Limits.VOLUMES_PER_MIRROR_MAX) {
            throw ApiException.invalid(
                    "the offer is incomplete or too large", "use 'ashlar mirror set'");
        }
        Optional<Mirror> known =
                control.current().mirrors().withId(id).filter(mirror -> mirror.peer().equals(peer));
        var create =
                new Command.CreateMirror(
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
            if (Boolean.TRUE.equals(offer.snapshots())
                    && !MirrorExtras.areActive(control.newest())) {
                throw ApiException.invalid(
                        "it cannot receive snapshots", "run 'ashlar upgrade finalize' there");
            }
            services.commands()
                    .checkCopies(
                            offer.volumes(),
                            known.map(Mirror::pool).orElse(create.pool()),
                            known.map(this::renamable).orElse(Set.of()));
        } else if (known.isEmpty()) {
            control.submitPlain(create);
            events.record(request, Map.of("mirror", create.name()));
        }
        return ApiResponse.empty();
    }

    /** The volumes whose names the source's next point can give to others. */
    private Set<VolumeId> renamable(Mirror mirror) {
        Set<VolumeId> volumes = new TreeSet<>();
        if (!mirror.extras().attributes().isEmpty()) {
            volumes.addAll(mirror.volumes().keySet());
            volumes.addAll(mirror.extras().unclaimedCopies(control.newest()));
        }
        return volumes;
    }

    private ApiResponse attributes(ApiRequest request, Routes.PathParameters path) {
        Mirror mirror = mirror(control.current(), request, path);
        UUID point = id(path.get("point"));
        if (!mirror.role().sends()
                || mirror.newest().filter(each -> each.id().equals(point)).isEmpty()) {
            throw notOffered();
        }
        return ApiResponse.ok(PeerReports.attributes(mirror));
    }

    private ApiResponse snapshots(ApiRequest request, Routes.PathParameters path) {
        ControlState state = control.current();
        Mirror mirror = mirror(state, request, path);
        return mirror.volume(id(path.get("key")))
                .filter(_ -> mirror.role().sends() && mirror.extras().hasSnapshots())
                .map(volume -> ApiResponse.ok(UserSnapshots.list(state, volume)))
                .orElseThrow(PeerHandlers::notOffered);
    }

    private static ApiException notOffered() {
        return ApiException.notFound("it no longer offers that point", "wait for the next one");
    }

    private PointReader.Local volume(ApiRequest request, Routes.PathParameters path, String point) {
        ControlState state = control.current();
        Mirror mirror = mirror(state, request, path);
        return PointReader.Local.of(state, mirror, id(point), id(path.get("key")))
                .filter(_ -> mirror.role().sends())
                .orElseThrow(PeerHandlers::notOffered);
    }

    private ApiResponse extents(ApiRequest request, Routes.PathParameters path) {
        PointReader.Local volume = volume(request, path, path.get("point"));
        Optional<PointReader.Local> base =
                Optional.ofNullable(request.query("base"))
                        .map(point -> volume(request, path, point));
        return ApiResponse.ok(
                services.reader()
                        .extents(volume, base, request.query("offset", volume.snapshot().bytes())));
    }

    private ApiResponse data(ApiRequest request, Routes.PathParameters path) {
        PointReader.Local volume = volume(request, path, path.get("point"));
        Window window =
                Window.parse(String.valueOf(request.query("ranges")), volume.snapshot().bytes());
        return new ApiResponse(
                200,
                SnapshotContents.BINARY,
                Window.compress(services.reader().read(volume, window)));
    }

    private ApiResponse digest(ApiRequest request, Routes.PathParameters path) {
        PointReader.Local volume = volume(request, path, path.get("point"));
        long bytes = volume.snapshot().bytes();
        long offset = request.query("offset", bytes) / Sizes.BLOCK_BYTES * Sizes.BLOCK_BYTES;
        long end = System.nanoTime() + DIGEST_NANOS;
        return ApiResponse.ok(
                services.reader().digest(volume, offset, bytes, () -> System.nanoTime() - end > 0));
    }
}
