package io.ashlar.metadata.command;

import io.ashlar.metadata.command.ControlStateMachine.Result;
import io.ashlar.metadata.command.Outcome.Reason;
import io.ashlar.metadata.state.Access;
import io.ashlar.metadata.state.ApiToken;
import io.ashlar.metadata.state.Limits;
import io.ashlar.metadata.state.Names;
import io.ashlar.metadata.state.Projects;
import io.ashlar.metadata.state.Role;
import java.util.List;

/** Commands about API tokens and the keys of nodes. */
final class AccessRules {
    private static final String SHA_256 = "[0-9a-f]{64}";

    private AccessRules() {}

    static Result issueToken(Step step, Command.IssueToken command) {
        String name = command.token().creator();
        if (name.length() > Limits.NAME_MAX) {
            return step.rejected(
                    Reason.INVALID, "the creator's name is too long; use another token");
        }
        ApiToken creator = step.state().access().tokens().get(name);
        if (!command.creatorHash().equals(creator == null ? "" : creator.hash())) {
            return step.rejected(
                    Reason.STALE,
                    "token " + Names.quoted(name) + " has been revoked; log in with another");
        }
        return createToken(step, command.token());
    }

    static Result createToken(Step step, ApiToken token) {
        Access access = step.state().access();
        String name = Names.quoted(token.name());
        if (step.state().projects().all().containsKey(Projects.projectOf(token.name()))
                && token.role() == Role.ADMIN) {
            return step.rejected(
                    Reason.INVALID,
                    "a project's token cannot be an admin; use the role operator or viewer");
        }
        if (step.state().projects().admits(token.name())
                && token.name().length() > Limits.NAME_MAX) {
            return step.rejected(
                    Reason.INVALID,
                    "the token's name is too long; use up to "
                            + Limits.NAME_MAX
                            + " characters, including the project's name");
        }
        if (!step.state().projects().admits(token.name())) {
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
        return revoke(step, List.of(command.name()));
    }

    static Result revokeTokenTree(Step step, Command.RevokeTokenTree command) {
        return revoke(step, step.state().access().tokenTree(command.name(), command.spared()));
    }

    private static Result revoke(Step step, List<String> names) {
        Access access = step.state().access();
        if (!access.tokens().containsKey(names.getFirst())) {
            return step.rejected(
                    Reason.NOT_FOUND,
                    "there is no token "
                            + Names.quoted(names.getFirst())
                            + "; list them with 'ashlar token list'");
        }
        for (String name : names) {
            access = access.withoutToken(name);
        }
        return step.applied(step.state().withAccess(access));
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
