package io.ashlar.metadata.access.rules;

import io.ashlar.metadata.access.Access;
import io.ashlar.metadata.access.AccessCommand;
import io.ashlar.metadata.access.ApiToken;
import io.ashlar.metadata.access.Role;
import io.ashlar.metadata.access.SsoSettings;
import io.ashlar.metadata.model.Limits;
import io.ashlar.metadata.model.Names;
import io.ashlar.metadata.projects.Projects;
import io.ashlar.metadata.rules.Rejection;
import io.ashlar.metadata.rules.Result;
import io.ashlar.metadata.rules.Step;
import java.util.List;
import java.util.Optional;

/** Commands about API tokens and the keys of nodes. */
public final class AccessRules {
    private static final String SHA_256 = "[0-9a-f]{64}";

    private AccessRules() {}

    public static Result apply(Step step, AccessCommand command) {
        return switch (command) {
            case AccessCommand.CreateToken c -> createToken(step, c.token());
            case AccessCommand.IssueToken c -> issueToken(step, c);
            case AccessCommand.RevokeToken c -> revokeToken(step, c);
            case AccessCommand.SetSso c -> setSso(step, c);
            case AccessCommand.ResealClientSecret c -> resealClientSecret(step, c);
            case AccessCommand.RevokeTokenTree c -> revokeTokenTree(step, c);
            case AccessCommand.SetNodeKey c -> setNodeKey(step, c);
            case AccessCommand.Administer c -> AdministrationRules.administer(step, c);
            case AccessCommand.ConcludeRequest c -> AdministrationRules.conclude(step, c);
        };
    }

    static Result issueToken(Step step, AccessCommand.IssueToken command) {
        String name = command.token().creator();
        if (name.length() > Limits.NAME_MAX) {
            throw Rejection.invalid("the creator's name is too long; use another token");
        }
        ApiToken creator = step.state().access().tokens().get(name);
        if (!command.creatorHash().equals(creator == null ? "" : creator.hash())) {
            throw Rejection.stale(
                    "token " + Names.quoted(name) + " has been revoked; log in with another");
        }
        return createToken(step, command.token());
    }

    static Result createToken(Step step, ApiToken token) {
        Access access = step.state().access();
        String name = Names.quoted(token.name());
        if (step.state().projects().all().containsKey(Projects.projectOf(token.name()))
                && token.role() == Role.ADMIN) {
            throw Rejection.invalid(
                    "a project's token cannot be an admin; use the role operator or viewer");
        }
        if (step.state().projects().admits(token.name())
                && token.name().length() > Limits.NAME_MAX) {
            throw Rejection.invalid(
                    "the token's name is too long; use up to "
                            + Limits.NAME_MAX
                            + " characters, including the project's name");
        }
        if (!step.state().projects().admits(token.name())) {
            throw Rejection.invalid(name + " is not a valid token name; " + Names.NAME_RULE);
        }
        if (!token.hash().matches(SHA_256) || access.tokenWithHash(token.hash()).isPresent()) {
            throw Rejection.invalid("the token's hash is invalid; create another");
        }
        if (access.tokens().containsKey(token.name())) {
            throw Rejection.exists("token " + name + " exists; revoke it, or choose another name");
        }
        if (access.tokens().size() >= Access.TOKENS_MAX) {
            throw Rejection.invalid(
                    "the cluster has " + Access.TOKENS_MAX + " tokens; revoke unused ones");
        }
        return step.applied(step.state().withAccess(access.with(token)));
    }

    static Result revokeToken(Step step, AccessCommand.RevokeToken command) {
        return revoke(step, List.of(command.name()));
    }

    static Result revokeTokenTree(Step step, AccessCommand.RevokeTokenTree command) {
        return revoke(step, step.state().access().tokenTree(command.name(), command.spared()));
    }

    private static Result revoke(Step step, List<String> names) {
        Access access = step.state().access();
        if (!access.tokens().containsKey(names.getFirst())) {
            throw Rejection.notFound(
                    "there is no token "
                            + Names.quoted(names.getFirst())
                            + "; list them with 'ashlar token list'");
        }
        for (String name : names) {
            access = access.withoutToken(name);
        }
        return step.applied(step.state().withAccess(access));
    }

    static Result setNodeKey(Step step, AccessCommand.SetNodeKey command) {
        Access access = step.state().access();
        String node = "node " + command.node().value();
        String current = access.nodeKeys().getOrDefault(command.node(), "");
        if (!command.key().matches(SHA_256)) {
            throw Rejection.invalid("the key of " + node + " is invalid; use another");
        }
        if (current.equals(command.key())) {
            return step.applied(step.state());
        }
        if (access.revokedKeys().contains(command.key())
                || access.nodeKeys().containsValue(command.key())) {
            throw Rejection.inUse(
                    "the key of "
                            + node
                            + " was revoked, or is another node's; get a new one with 'ashlar node"
                            + " enroll --new-key'");
        }
        if (!current.equals(command.expected())) {
            throw Rejection.stale(node + " has just joined with another key; join again");
        }
        if (current.isEmpty() && access.nodeKeys().size() >= Limits.NODES_MAX) {
            throw Rejection.invalid(
                    "the cluster has " + Limits.NODES_MAX + " nodes; remove unused ones");
        }
        return step.applied(
                step.state().withAccess(access.withNodeKey(command.node(), command.key())));
    }

    private static Result resealClientSecret(Step step, AccessCommand.ResealClientSecret command) {
        Access access = step.state().access();
        if (!access.clientSecret().equals(Optional.of(command.expected()))) {
            throw Rejection.stale("the client secret was changed meanwhile; try again");
        }
        return step.applied(
                step.state()
                        .withAccess(
                                access.withSso(
                                        access.sso().map(sso -> sso.with(command.secret())))));
    }

    private static Result setSso(Step step, AccessCommand.SetSso command) {
        Rejection.requireValid("", command.settings().map(SsoSettings::problem).orElse(null));
        return step.applied(
                step.state().withAccess(step.state().access().withSso(command.settings())));
    }
}
