package io.ashlar.metadata.access;

import io.ashlar.common.Check;
import io.ashlar.common.NodeId;
import io.ashlar.common.crypt.Sealed;
import io.ashlar.common.queue.Request;
import io.ashlar.metadata.model.Command;
import java.util.Optional;

/** The commands for tokens, node keys and the audit log. */
public sealed interface AccessCommand extends Command {
    /** Adds an API token without recording its creator. */
    record CreateToken(ApiToken token) implements AccessCommand {
        public CreateToken {
            Check.argument(token.creator().isEmpty(), "only IssueToken records a creator");
        }
    }

    /**
     * Adds an API token with its creator. Rejected if the creator has been revoked.
     *
     * @param creatorHash of the creator's secret; empty if the creator is a node or its local token
     */
    record IssueToken(ApiToken token, String creatorHash) implements AccessCommand {}

    /** Deletes an API token, and keeps the tokens that it created. */
    record RevokeToken(String name) implements AccessCommand {}

    /**
     * Deletes an API token and all that it created, directly or not.
     *
     * @param spared a descendant that is kept, with its own descendants; empty for none
     */
    record RevokeTokenTree(String name, String spared) implements AccessCommand {}

    /**
     * Records the key that a node authenticates with, and revokes its former one.
     *
     * @param expected the former key; empty if there is none
     */
    record SetNodeKey(NodeId node, String expected, String key) implements AccessCommand {}

    /**
     * A change requested through the administration API: applied once per idempotency key, and
     * recorded in the audit log. Its outcome is that of the change; a retry gets the first outcome.
     */
    record Administer(AdminRequest request, Command change) implements AccessCommand, Request {
        public Administer {
            Command.checkIsNoRequest(change);
        }
    }

    /**
     * Records the response to a completed API request. A request that submitted no command gets its
     * audit entry here.
     *
     * @param status of HTTP, 200 to 299
     * @param answer the response for retries; empty if it is too long to keep, or if there is none
     */
    record ConcludeRequest(AdminRequest request, int status, String answer)
            implements AccessCommand, Request {}

    /**
     * @param settings empty to turn single sign-on off
     */
    record SetSso(Optional<SsoSettings> settings) implements AccessCommand {}

    /** Replaces the client secret of single sign-on by the same one under another cluster key. */
    record ResealClientSecret(Sealed expected, Sealed secret) implements AccessCommand {}
}
