package io.ashlar.http.nbd;

import io.ashlar.api.Api;
import io.ashlar.api.Call;
import io.ashlar.api.Schemas;
import io.ashlar.common.data.Crc32c;
import io.ashlar.common.time.Clock;
import io.ashlar.control.access.Authenticator;
import io.ashlar.control.contents.SnapshotContents;
import io.ashlar.control.core.Caller;
import io.ashlar.control.core.ControlException;
import io.ashlar.control.core.Lookup;
import io.ashlar.http.contract.ApiRequest;
import io.ashlar.http.contract.ApiResponse;
import io.ashlar.http.contract.Json;
import io.ashlar.http.routes.AdminApi;
import java.util.HexFormat;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * One snapshot as one token sees it through the API. It keeps the snapshot's id, so a rename or a
 * reused name cannot change the data. Thread-safe, except for {@link #checkToken}.
 */
final class Export {
    static final int PIECE_BYTES_MAX = SnapshotContents.PIECE_BYTES_MAX;

    private static final String NAME_PART = "([\\w.:-]{1,200})";
    private static final Pattern NAME =
            Pattern.compile("(?:([^/]*)/)?" + NAME_PART + "@" + NAME_PART);
    private static final Pattern BASE = Pattern.compile("(?:" + NAME_PART + "@)?" + NAME_PART);
    private static final int EXTENTS_PER_PAGE = 4096;

    /** A token is authenticated again after this time, so that its expiry ends the access. */
    private static final long AUTHENTICATED_NANOS = 1_000_000_000L;

    private final AdminApi api;
    private final Clock clock;
    private final Authenticator.Presented credentials;
    private final Schemas.Snapshot snapshot;
    private volatile Caller caller;
    private long authenticatedNanos;

    private Export(
            AdminApi api,
            Clock clock,
            Authenticator.Presented credentials,
            String volume,
            String name)
            throws NbdException {
        this.api = api;
        this.clock = clock;
        this.credentials = credentials;
        this.caller = authenticate();
        try {
            api.authorize(caller, "GET", Api.readSnapshot(volume, name, null, null, null).path());
        } catch (ControlException e) {
            throw NbdException.of(ApiResponse.of(e));
        }
        this.snapshot = json(Api.showSnapshot(volume, name));
    }

    /**
     * @param name {@code [TOKEN/]VOLUME@SNAPSHOT}
     */
    static Export open(AdminApi api, Clock clock, String peer, String name) throws NbdException {
        Matcher parts = NAME.matcher(name);
        boolean isSecure = api.security().isPresent();
        // The message leaves the name out, because it may contain a token.
        if (!parts.matches() || (isSecure && parts.group(1) == null)) {
            throw new NbdException(
                    NbdException.Kind.NOT_FOUND,
                    "name the export " + (isSecure ? "TOKEN/" : "") + "VOLUME@SNAPSHOT");
        }
        String authorization = isSecure ? "Bearer " + parts.group(1) : "";
        return new Export(
                api,
                clock,
                new Authenticator.Presented(peer, "", authorization, Optional.empty(), "", ""),
                parts.group(2),
                parts.group(3));
    }

    private Caller authenticate() throws NbdException {
        try {
            Caller authenticated = api.authenticate(credentials);
            authenticatedNanos = clock.nanos();
            return authenticated;
        } catch (ControlException e) {
            throw NbdException.of(ApiResponse.of(e));
        }
    }

    /** The project or token that the connection limit applies to. */
    String tenant() {
        return caller.project().isEmpty()
                ? "token " + caller.token()
                : "project " + caller.project();
    }

    long bytes() {
        return snapshot.bytes();
    }

    /** The names of the volume's other snapshots. */
    List<String> otherSnapshots() throws NbdException {
        return json(Api.listSnapshots(volumeOf(snapshot), null, null, null)).stream()
                .filter(other -> !other.id().equals(snapshot.id()))
                .map(Schemas.Snapshot::name)
                .toList();
    }

    /**
     * Resolves a snapshot to compare with, for {@link #extents}.
     *
     * @param name {@code [VOLUME@]SNAPSHOT}
     */
    String base(String name) throws NbdException {
        Matcher parts = BASE.matcher(name);
        if (!parts.matches()) {
            throw new NbdException(NbdException.Kind.NOT_FOUND, "name the base [VOLUME@]SNAPSHOT");
        }
        String volume = Objects.requireNonNullElse(parts.group(1), volumeOf(snapshot));
        Schemas.Snapshot base = json(Api.showSnapshot(volume, parts.group(2)));
        return volumeOf(base) + "@" + idOf(base);
    }

    /**
     * @param base the result of {@link #base}; null for the allocated extents
     */
    Schemas.Extents extents(@Nullable String base, long offset) throws NbdException {
        return json(
                Api.listExtents(
                        volumeOf(snapshot), idOf(snapshot), base, offset, EXTENTS_PER_PAGE));
    }

    /**
     * Reads whole blocks, at most {@link #PIECE_BYTES_MAX}. The result is empty if they are all
     * zeros.
     */
    byte[] read(long offset, int length) throws NbdException {
        ApiResponse response =
                get(Api.readSnapshot(volumeOf(snapshot), idOf(snapshot), offset, length, "nbd"));
        byte[] data = response.body();
        String checksum = HexFormat.of().toHexDigits(Crc32c.of(data, 0, data.length));
        if (data.length > 0
                && (data.length != length
                        || !checksum.equals(response.headers().get(ApiResponse.CHECKSUM_HEADER)))) {
            throw new NbdException(
                    NbdException.Kind.FAILED,
                    "the data does not match its checksum; check this node's memory and network");
        }
        return data;
    }

    /** Whether reads now yield to hosts' I/O. */
    boolean isThrottled() {
        return api.operations().storage.contents.throttle().isActive();
    }

    /** Throws if the token has expired or was revoked. */
    void checkToken() throws NbdException {
        if (clock.nanos() - authenticatedNanos > AUTHENTICATED_NANOS) {
            caller = authenticate();
        }
    }

    private <T> T json(Call<T> call) throws NbdException {
        return Json.MAPPER.readValue(get(call).body(), call.result());
    }

    private ApiResponse get(Call<?> call) throws NbdException {
        ApiResponse response = api.handle(ApiRequest.of(call, caller));
        if (response.status() >= 300) {
            throw NbdException.of(response);
        }
        return response;
    }

    private static String idOf(Schemas.Snapshot snapshot) {
        return Lookup.ID + snapshot.id();
    }

    private static String volumeOf(Schemas.Snapshot snapshot) {
        return Lookup.ID + snapshot.volumeIdentity();
    }
}
