package io.ashlar.api;

import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/** API tokens, and how nodes join a secure cluster. {@code openapi.yaml} describes the fields. */
public final class AccessSchemas {
    private AccessSchemas() {}

    /** An API token, without its secret. */
    public record Token(
            String name,
            String role,
            String created,
            @Nullable String expires,
            @Nullable String createdBy,
            @Nullable String project) {}

    /**
     * Who the caller is.
     *
     * @param token its name; absent if the API is open
     */
    public record Identity(String role, @Nullable String token, @Nullable String project) {}

    /** A request for an API token. */
    public record CreateToken(
            @Nullable String name,
            @Nullable String role,
            @Nullable Long lifetimeSeconds,
            @Nullable String project) {}

    /** A token that was just created. Its secret is not shown again. */
    public record NewToken(Token token, String secret, String caFingerprint) {}

    /** A request for a join token. */
    public record CreateJoinToken(@Nullable Long lifetimeSeconds) {}

    /** A join token that was just created. */
    public record NewJoinToken(String secret, String expires, @Nullable String id) {}

    /** A join token that can still be used, without its secret. */
    public record IssuedJoinToken(
            String id, int node, String createdBy, String created, String expires) {}

    /**
     * The join tokens of the nodes that answered.
     *
     * @param silent ids of the nodes that did not
     */
    public record JoinTokenList(List<IssuedJoinToken> tokens, List<Integer> silent) {}

    /** A node's id and Raft address. */
    public record RaftMember(int node, String raft, boolean voter) {}

    /** What a node needs to choose its id and to write its configuration. */
    public record JoinOutline(
            UUID cluster,
            boolean founded,
            List<RaftMember> configuredVoters,
            List<RaftMember> nodes,
            int highestId,
            @Nullable Integer formatVersion,
            @Nullable String clusterKeysSha256) {}

    /** A request for a node's credentials. */
    public record Join(
            @Nullable Integer node,
            @Nullable String address,
            @Nullable String publicKey,
            @Nullable Boolean replace) {}

    /** A node's credentials, in PEM, and the text of the cluster's key file. */
    public record Joined(
            String certificate, String caCertificate, String caKey, @Nullable String clusterKeys) {}
}
