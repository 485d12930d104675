package io.ashlar.cli.commands;

import io.ashlar.api.Api;
import io.ashlar.api.Schemas;
import io.ashlar.cli.client.ClusterClient;
import io.ashlar.cli.client.Connection;
import io.ashlar.cli.text.Table;
import io.ashlar.common.TimeSpan;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code ashlar token}. */
@Command(
        name = "token",
        description = "Manage the API tokens and join tokens of a secure cluster.",
        addMethodSubcommands = false)
public final class TokenCommand {

    enum Role {
        ADMIN,
        OPERATOR,
        VIEWER
    }

    @Command(
            name = "create",
            description = {
                "Create a token, and print its secret, which is not shown again.",
                "A viewer reads status and metrics. An operator also manages volumes, snapshots,"
                        + " hosts and jobs, and reads their data. An admin also manages nodes with"
                        + " their drains and rebuilds, pools, settings, keys and tokens."
            })
    void create(
            @Mixin Connection connection,
            @Parameters(paramLabel = "NAME", description = "For the audit log.") String name,
            @Option(
                            names = "--role",
                            required = true,
                            paramLabel = "ROLE",
                            description = "admin, operator or viewer.")
                    Role role,
            @Option(
                            names = "--expires",
                            paramLabel = "TIME",
                            description = "Its lifetime, such as 90d; default: unlimited.")
                    @Nullable String expires,
            @Option(
                            names = "--project",
                            paramLabel = "PROJECT",
                            description =
                                    "Limit it to this project; its name becomes PROJECT:NAME.")
                    @Nullable String project) {
        var wanted =
                new Schemas.CreateToken(
                        name,
                        role.name().toLowerCase(Locale.ROOT),
                        seconds(connection, expires),
                        project);
        ClusterClient client = connection.client();
        connection.print(
                client.send(Api.createToken(wanted)),
                made ->
                        """
                        %s

                        This secret is not shown again. To use it, run this and paste it:
                          ashlar login %s --ca-fingerprint %s
                        """
                                .formatted(
                                        made.secret(),
                                        client.nodes().getFirst().getAuthority(),
                                        made.caFingerprint()));
    }

    static @Nullable Long seconds(Connection connection, @Nullable String expires) {
        return expires == null
                ? null
                : TimeSpan.seconds(expires)
                        .orElseThrow(() ->
                                connection.usage(
                                        "--expires '"
                                                + expires
                                                + "' is not a time; write 12h or 90d"));
    }

    @Command(name = "list", description = "List the tokens, without their secrets.")
    void list(@Mixin Connection connection) {
        connection.print(Api.listTokens(), TokenCommand::tokens);
    }

    private static String tokens(List<Schemas.Token> tokens) {
        return Table.of(tokens)
                .column("NAME", Schemas.Token::name)
                .column("ROLE", Schemas.Token::role)
                .column("CREATED", Schemas.Token::created)
                .column("EXPIRES", token -> Objects.toString(token.expires(), "never"))
                .column("CREATED BY", Schemas.Token::createdBy)
                .render();
    }

    @Command(
            name = "revoke",
            description = {
                "Revoke a token, with immediate effect.",
                "The API tokens and join tokens that it created are revoked too, and so on. The"
                        + " token with which you run this is kept, so it can replace its creator."
            })
    void revoke(
            @Mixin Connection connection,
            @Parameters(paramLabel = "NAME", description = "The token's name.") String name,
            @Option(names = "--keep-created", description = "Keep the API tokens that it created.")
                    boolean keepsCreated) {
        ClusterClient client = connection.client();
        List<String> created =
                keepsCreated || !connection.isForPeople() ? List.of() : descendants(client, name);
        String others =
                created.isEmpty()
                        ? ""
                        : "revoked what it created: " + String.join(", ", created) + "\n";
        connection.print(
                Api.revokeToken(name, keepsCreated), "revoked token " + name + "\n" + others);
    }

    /** Asked beforehand, because the caller may be revoking its own token. */
    private static List<String> descendants(ClusterClient client, String name) {
        String own = client.call(Api.showIdentity()).token();
        var tokens = client.call(Api.listTokens());
        List<String> tree = new ArrayList<>(List.of(name));
        for (int i = 0; i < tree.size(); i++) {
            for (var token : tokens) {
                if (tree.get(i).equals(token.createdBy())
                        && !token.name().equals(own)
                        && !tree.contains(token.name())) {
                    tree.add(token.name());
                }
            }
        }
        return tree.subList(1, tree.size());
    }

    @Command(
            name = "list-join",
            description = "List the join tokens from 'ashlar node token' that can still be used.")
    void listJoin(@Mixin Connection connection) {
        connection.print(Api.listJoinTokens(), TokenCommand::joinTokens);
    }

    private static String joinTokens(Schemas.JoinTokenList list) {
        var table =
                Table.of(list.tokens())
                        .column("ID", Schemas.IssuedJoinToken::id)
                        .column("NODE", Schemas.IssuedJoinToken::node)
                        .column("CREATED", Schemas.IssuedJoinToken::created)
                        .column("EXPIRES", Schemas.IssuedJoinToken::expires)
                        .column("CREATED BY", Schemas.IssuedJoinToken::createdBy);
        StringBuilder text = new StringBuilder(table.render());
        for (int node : list.silent()) {
            text.append(
                    "node %s did not list its join tokens; they end when it restarts\n"
                            .formatted(node));
        }
        return text.toString();
    }

    @Command(name = "revoke-join", description = "Revoke a join token, with immediate effect.")
    void revokeJoin(
            @Mixin Connection connection,
            @Parameters(paramLabel = "ID", description = "From 'ashlar token list-join'.")
                    String id) {
        connection.print(Api.revokeJoinToken(id), "revoked join token " + id + "\n");
    }
}
