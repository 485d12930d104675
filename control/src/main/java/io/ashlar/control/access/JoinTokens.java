package io.ashlar.control.access;

import io.ashlar.api.Schemas.IssuedJoinToken;
import io.ashlar.common.NodeId;
import io.ashlar.control.core.Caller;
import io.ashlar.control.core.ControlAccess;
import io.ashlar.control.core.ControlException;
import io.ashlar.control.core.Timestamps;
import io.ashlar.metadata.access.ApiToken;
import io.ashlar.metadata.state.ControlState;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.function.Supplier;

/**
 * The hashes of the join tokens that this process has issued. They are not replicated, because the
 * first voters join before there is a quorum; a restart invalidates them. A join token that an API
 * token created is valid only while a leader confirms that the API token exists. Thread-safe.
 */
public final class JoinTokens {
    /** Spent tokens are kept up to this limit, for precise error messages. */
    private static final int TOKENS_MAX = 1024;

    private static final int ID_DIGITS = 12;

    private enum State {
        UNUSED,
        USED,
        REVOKED
    }

    private record Issued(
            IssuedJoinToken view,
            Caller creator,
            Instant expires,
            boolean isForWitness,
            State state) {
        Issued in(State next) {
            return new Issued(view, creator, expires, isForWitness, next);
        }
    }

    private final NodeId self;
    private final ControlAccess control;
    private final InstantSource clock;
    private final SequencedMap<String, Issued> byHash = new LinkedHashMap<>();

    public JoinTokens(NodeId self, ControlAccess control, InstantSource clock) {
        this.self = self;
        this.control = control;
        this.clock = clock;
    }

    /** The token expires no later than its creator. */
    IssuedJoinToken add(String hash, Caller creator, Duration lifetime, boolean isForWitness) {
        Instant now = clock.instant();
        Instant wanted = now.plus(lifetime);
        Instant expires =
                confirmed(creator)
                        .filter(token -> token.isExpiredAt(wanted.toEpochMilli()))
                        .map(token -> Instant.ofEpochMilli(token.expiresMillis()))
                        .orElse(wanted);
        var view =
                new IssuedJoinToken(
                        self.value() + "-" + hash.substring(0, ID_DIGITS),
                        self.value(),
                        creator.token(),
                        Timestamps.of(now.toEpochMilli()),
                        Timestamps.of(expires.toEpochMilli()));
        synchronized (this) {
            byHash.put(hash, new Issued(view, creator, expires, isForWitness, State.UNUSED));
            if (byHash.size() > TOKENS_MAX) {
                byHash.pollFirstEntry();
            }
        }
        return view;
    }

    /** The id of the node that issued a token, as text. */
    static String issuerOf(String id) {
        return id.replaceFirst("-.*", "");
    }

    /** The tokens that can still be used, oldest first. */
    synchronized List<IssuedJoinToken> list(ControlState state) {
        return byHash.values().stream()
                .filter(issued -> issued.state == State.UNUSED && !isExpired(issued))
                .filter(issued -> !issued.creator.isRevokedIn(state))
                .map(Issued::view)
                .toList();
    }

    /** Returns false if there is no such unused token. */
    synchronized boolean revoke(String id) {
        for (var entry : byHash.entrySet()) {
            Issued issued = entry.getValue();
            if (issued.view.id().equals(id) && issued.state == State.UNUSED) {
                entry.setValue(issued.in(State.REVOKED));
                return true;
            }
        }
        return false;
    }

    /** Describes a usable join token; throws for any other. May wait for a read barrier. */
    IssuedJoinToken check(String hash) {
        Issued issued = unused(hash);
        confirmed(issued.creator);
        return issued.view;
    }

    /** Whether only a witness can join with this unused token. */
    boolean isForWitness(String hash) {
        return unused(hash).isForWitness;
    }

    /** Runs {@code join} at most once per token. If it fails, the token can be used again. */
    <T> T use(String hash, Supplier<T> join) {
        check(hash);
        Issued issued;
        synchronized (this) {
            issued = unused(hash);
            byHash.put(hash, issued.in(State.USED));
        }
        try {
            return join.get();
        } catch (ControlException e) {
            synchronized (this) {
                byHash.replace(hash, issued);
            }
            throw e;
        }
    }

    /** The creator's API token; empty for root on this node, and for another node. */
    private Optional<ApiToken> confirmed(Caller creator) {
        if (creator.tokenHash().isEmpty()) {
            return Optional.empty();
        }
        if (!control.isInTouch()) {
            throw ControlException.outOfTouch(
                    "this node has no contact with a leader, so it cannot tell whether the token '%s' has been revoked"
                            .formatted(creator.token()),
                    "start a majority of the voters, or run 'ashlar node token --local' as root on a node");
        }
        ControlState state = control.current();
        if (state.locks().isInForce()) {
            throw ControlException.conflict(
                    "locked",
                    "the cluster has locks, which a node's credentials could bypass",
                    "run 'ashlar node token --local' as root on a node");
        }
        Optional<ApiToken> token = state.access().tokenWithHash(creator.tokenHash());
        if (token.isEmpty()) {
            throw refusal("the join token was revoked with the token that created it");
        }
        return token;
    }

    private synchronized Issued unused(String hash) {
        Issued issued = byHash.get(hash);
        if (issued == null) {
            throw refusal("the join token is unknown; the node that issued it may have restarted");
        }
        if (issued.state != State.UNUSED) {
            throw refusal(
                    "the join token was "
                            + (issued.state == State.USED ? "already used" : "revoked"));
        }
        if (isExpired(issued)) {
            throw refusal("the join token has expired");
        }
        return issued;
    }

    private boolean isExpired(Issued issued) {
        return !clock.instant().isBefore(issued.expires);
    }

    private static ControlException refusal(String problem) {
        return ControlException.unauthenticated(problem, "create another with 'ashlar node token'");
    }
}
