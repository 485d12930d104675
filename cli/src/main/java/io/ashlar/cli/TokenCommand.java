package io.ashlar.cli;

import io.ashlar.api.AccessSchemas;
import java.util.Locale;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import tools.jackson.databind.JsonNode;

/** {@code ashlar token}. */
@Command(
        name = "token",
        description = "Create, list and revoke the API tokens of a secure cluster.")
final class TokenCommand {
    private static final String PATH = "/v1/tokens";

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
                        + " hosts and jobs, and reads their data. An admin also manages nodes,"
                        + " pools, settings, keys and tokens."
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
                    @Nullable String expires) {
        var wanted =
                new AccessSchemas.CreateToken(
                        name, role.name().toLowerCase(Locale.ROOT), seconds(connection, expires));
        ApiClient client = connection.client();
        JsonNode json = client.change("POST", PATH, wanted);
        connection.print(
                json,
                () -> {
                    var made = Views.of(json, AccessSchemas.NewToken.class);
                    return """
                    %s

                    This secret is not shown again. To use it, run this and paste it:
                      ashlar login %s --ca-fingerprint %s
                    """
                            .formatted(
                                    made.secret(),
                                    client.nodes().getFirst().getAuthority(),
                                    made.caFingerprint());
                });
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
        JsonNode json = connection.client().get(PATH);
        connection.print(
                json,
                () -> {
                    Table table = new Table("NAME", "ROLE", "CREATED", "EXPIRES");
                    for (var token : Views.of(json, AccessSchemas.Token[].class)) {
                        String expires = token.expires() == null ? "never" : token.expires();
                        table.row(token.name(), token.role(), token.created(), expires);
                    }
                    return table.render();
                });
    }

    @Command(name = "revoke", description = "Revoke a token, with immediate effect.")
    void revoke(
            @Mixin Connection connection,
            @Parameters(paramLabel = "NAME", description = "The token's name.") String name) {
        JsonNode json =
                connection.client().change("DELETE", PATH + "/" + ApiClient.segment(name), null);
        connection.print(json, () -> "revoked token " + name + "\n");
    }
}
