package io.ashlar.node.api;

import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.LinkedHashMap;
import java.util.SequencedMap;
import java.util.function.Supplier;

/**
 * The hashes of the join tokens that this process has issued. They are not replicated, because the
 * first voters join before there is a quorum; a restart invalidates them. Thread-safe.
 */
final class JoinTokens {
    /** Used and expired tokens are kept up to this limit, to tell their holders what happened. */
    private static final int TOKENS_MAX = 1024;

    private record Issued(String creator, Instant expires, boolean isUsed) {}

    private final InstantSource clock;
    private final SequencedMap<String, Issued> byHash = new LinkedHashMap<>();

    JoinTokens(InstantSource clock) {
        this.clock = clock;
    }

    /** Returns when it expires. */
    synchronized Instant add(String hash, String creator, Duration lifetime) {
        Instant expires = clock.instant().plus(lifetime);
        byHash.put(hash, new Issued(creator, expires, false));
        if (byHash.size() > TOKENS_MAX) {
            byHash.pollFirstEntry();
        }
        return expires;
    }

    /** The name of the API token that created a usable join token; throws for any other. */
    synchronized String check(String hash) {
        return usable(hash).creator;
    }

    /** Runs {@code join} at most once per token. If it fails, the token can be used again. */
    <T> T use(String hash, Supplier<T> join) {
        Issued issued;
        synchronized (this) {
            issued = usable(hash);
            byHash.put(hash, new Issued(issued.creator, issued.expires, true));
        }
        try {
            return join.get();
        } catch (ApiException e) {
            synchronized (this) {
                byHash.replace(hash, issued);
            }
            throw e;
        }
    }

    private Issued usable(String hash) {
        Issued issued = byHash.get(hash);
        if (issued == null) {
            throw refusal("the join token is unknown; the node that issued it may have restarted");
        }
        if (issued.isUsed) {
            throw refusal("the join token was already used");
        }
        if (!clock.instant().isBefore(issued.expires)) {
            throw refusal("the join token has expired");
        }
        return issued;
    }

    private static ApiException refusal(String problem) {
        return new ApiException(
                401, "unauthenticated", problem, "create another with 'ashlar node token'");
    }
}
