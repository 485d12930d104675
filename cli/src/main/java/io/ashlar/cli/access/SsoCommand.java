package io.ashlar.cli.access;

import io.ashlar.api.Api;
import io.ashlar.api.Schemas;
import io.ashlar.cli.client.Action;
import io.ashlar.cli.client.ConfirmingConnection;
import io.ashlar.cli.client.Connection;
import io.ashlar.cli.common.SecretFile;
import io.ashlar.cli.common.TextFile;
import io.ashlar.cli.text.Table;
import io.ashlar.common.PrintableText;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code ashlar sso}. */
@Command(
        name = "sso",
        description = "Let people sign in through an OpenID Connect provider.",
        addMethodSubcommands = false)
public final class SsoCommand {
    private static final Pattern GRANT = Pattern.compile("(.+)=(admin|operator|viewer)(?::(.+))?");

    @Command(
            name = "set",
            description = {
                "Set the provider, and the roles of its groups. Replaces all settings.",
                "Register a client with the code flow, the device flow, and each console's URL as a redirect URI."
            })
    void set(
            @Mixin Connection connection,
            @Parameters(paramLabel = "ISSUER", description = "The provider's URL.") String issuer,
            @Option(
                            names = "--client-id",
                            paramLabel = "ID",
                            required = true,
                            description = "As registered with the provider.")
                    String clientId,
            @Option(
                            names = "--group",
                            paramLabel = "GROUP=ROLE[:PROJECT]",
                            required = true,
                            description =
                                    "Gives a group a role, in the whole cluster or in a project; may be repeated.")
                    List<String> groups,
            @Option(
                            names = "--groups-claim",
                            paramLabel = "NAME",
                            description = "The claim that lists groups; default: groups.")
                    @Nullable String claim,
            @Option(
                            names = "--scope",
                            paramLabel = "NAME",
                            description =
                                    "A scope to request besides openid; may be repeated. Default: those of profile, email and the groups claim that the provider has.")
                    @Nullable List<String> scopes,
            @Option(
                            names = "--client-secret-file",
                            paramLabel = "FILE",
                            description =
                                    "The client's secret, or - for standard input; default: a public client.")
                    @Nullable String secretFile,
            @Option(
                            names = "--session",
                            paramLabel = "TIME",
                            description = "How long a sign-in lasts; default: 12h.")
                    @Nullable String session,
            @Option(
                            names = "--ca-file",
                            paramLabel = "FILE",
                            description =
                                    "The provider's CA, in PEM format; default: the CAs that the nodes trust.")
                    @Nullable Path caFile) {
        var request =
                new Schemas.SsoSettings(
                        issuer,
                        clientId,
                        caFile == null ? null : TextFile.read(caFile),
                        claim,
                        connection.optionalSeconds(session),
                        groups.stream().map(group -> grant(connection, group)).toList(),
                        scopes,
                        secretFile == null ? null : SecretFile.text(secretFile),
                        null);
        connection.print(Api.setSso(request), SsoCommand::text);
    }

    private static Schemas.SsoGrant grant(Connection connection, String text) {
        Matcher grant = GRANT.matcher(text);
        if (!grant.matches()) {
            throw connection.usage(
                    "'"
                            + text
                            + "' gives no role; write for example storage=admin, or web-team=operator:web");
        }
        return new Schemas.SsoGrant(grant.group(1), grant.group(2), grant.group(3));
    }

    @Command(name = "show", description = "Show the provider, and the roles of its groups.")
    void show(@Mixin Connection connection) {
        connection.print(Api.showSso(), SsoCommand::text);
    }

    @Command(
            name = "delete",
            description =
                    "Delete the settings, which turns single sign-on off. Sessions last until they expire, or 'ashlar token revoke' ends them.")
    void delete(@Mixin ConfirmingConnection connection) {
        // It destroys no data, and has never asked.
        var action = Action.of("turn single sign-on off").askingIf(false);
        connection.change(action, Api.deleteSso(), "single sign-on is off\n");
    }

    private static String text(Schemas.SsoSettings settings) {
        var table =
                Table.of(Objects.requireNonNull(settings.grants()))
                        .column(
                                "GROUP",
                                grant -> PrintableText.escape(String.valueOf(grant.group())))
                        .column("ROLE", grant -> String.valueOf(grant.role()))
                        .column("PROJECT", Schemas.SsoGrant::project);
        return PrintableText.escape(
                        "provider "
                                + settings.issuer()
                                + ", client "
                                + settings.clientId()
                                + (Boolean.TRUE.equals(settings.hasClientSecret())
                                        ? " with a secret"
                                        : "")
                                + ", groups claim "
                                + settings.groupsClaim()
                                + (settings.scopes() == null
                                        ? ""
                                        : ", scopes " + String.join(" ", settings.scopes())))
                + "\n\n"
                + table.render();
    }
}
