package io.ashlar.metadata.command;

import io.ashlar.metadata.command.ControlStateMachine.Result;
import io.ashlar.metadata.command.Outcome.Reason;
import io.ashlar.metadata.state.Access;
import io.ashlar.metadata.state.ApiToken;
import io.ashlar.metadata.state.Limits;
import io.ashlar.metadata.state.Names;

/** Commands about API tokens and the keys of nodes. */
final class AccessRules {
    private static final String SHA_256 = "[0-9a-f]{64}";

    private AccessRules() {}

    static Result createToken(Step step, Command.CreateToken command) {
        Access access = step.state().access();
        ApiToken token = command.token();
        String name = Names.quoted(token.name());
        if (!Names.isName(token.name())) {
            return step.rejected(
                    Reason.INVALID, name + " is not a valid token name; " + Names.NAME_RULE);
        }
        if (!token.hash().matches(SHA_256) || access.tokenWithHash(token.hash()).isPresent()) {
            return step.rejected(Reason.INVALID, "the token's hash is invalid; create another");
        }
        if (access.tokens().containsKey(token.name())) {
            return step.rejected(
                    Reason.EXISTS, "token " + name + " exists; revoke it, or choose another name");
        }
        if (access.tokens().size() >= Access.TOKENS_MAX) {
            return step.rejected(
                    Reason.INVALID,
                    "the cluster has " + Access.TOKENS_MAX + " tokens; revoke unused ones");
        }
        return step.applied(step.state().withAccess(access.with(token)));
    }

    static Result revokeToken(Step step, Command.RevokeToken command) {
        Access access = step.state().access();
        if (!access.tokens().containsKey(command.name())) {
            return step.rejected(
                    Reason.NOT_FOUND,
                    "there is no token "
                            + Names.quoted(command.name())
                            + "; list them with 'ashlar token list'");
        }
        return step.applied(step.state().withAccess(access.withoutToken(command.name())));
    }

    static Result setNodeKey(Step step, Command.SetNodeKey command) {
        Access access = step.state().access();
        String node = "node " + command.node().value();
        String current = access.nodeKeys().getOrDefault(command.node(), "");
        if (!command.key().matches(SHA_256)) {
            return step.rejected(Reason.INVALID, "the key of " + node + " is invalid; use another");
        }
        if (current.equals(command.key())) {
            return step.applied(step.state());
        }
        if (access.revokedKeys().contains(command.key())
                || access.nodeKeys().containsValue(command.key())) {
            return step.rejected(
                    Reason.IN_USE,
                    "the key of "
                            + node
                            + " was revoked, or is another node's; get a new one with 'ashlar node"
                            + " enroll --new-key'");
        }
        if (!current.equals(command.expected())) {
            return step.rejected(
                    Reason.STALE, node + " has just joined with another key; join again");
        }
        if (current.isEmpty() && access.nodeKeys().size() >= Limits.NODES_MAX) {
            return step.rejected(
                    Reason.INVALID,
                    "the cluster has " + Limits.NODES_MAX + " nodes; remove unused ones");
        }
        return step.applied(
                step.state().withAccess(access.withNodeKey(command.node(), command.key())));
    }
}
