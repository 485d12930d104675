package io.ashlar.cli.commands;

import io.ashlar.api.Api;
import io.ashlar.api.Schemas;
import io.ashlar.cli.client.Action;
import io.ashlar.cli.client.ConfirmingConnection;
import io.ashlar.cli.client.Connection;
import io.ashlar.cli.common.SecretFile;
import io.ashlar.cli.common.TextFile;
import io.ashlar.cli.text.Table;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code ashlar notify}. */
@Command(
        name = "notify",
        description = "Send changes in health to e-mail addresses and webhooks.",
        addMethodSubcommands = false)
public final class NotifyCommand {

    /** The kinds of webhooks other than JSON. */
    static final class Kind {
        @Option(names = "--slack", description = "The webhook expects Slack's message format.")
        boolean isSlack;

        @Option(names = "--teams", description = "The URL is a Microsoft Teams workflow webhook.")
        boolean isTeams;

        @Option(names = "--discord", description = "The URL is a Discord webhook.")
        boolean isDiscord;

        @Option(
                names = "--heartbeat",
                description = "Send no messages, and request the URL every minute.")
        boolean isHeartbeat;

        @Nullable String name(Connection connection) {
            if (Stream.of(isSlack, isTeams, isDiscord, isHeartbeat).filter(is -> is).count() > 1) {
                throw connection.usage(
                        "give only one of --slack, --teams, --discord and --heartbeat");
            }
            return isSlack
                    ? "slack"
                    : isTeams ? "teams" : isDiscord ? "discord" : isHeartbeat ? "heartbeat" : null;
        }
    }

    /** SMTP authentication with the OAuth client credentials grant. */
    static final class OauthLogin {
        @Option(
                names = "--oauth-token-url",
                paramLabel = "URL",
                description = "Log in to the SMTP server with a token from this endpoint.")
        @Nullable String tokenUrl;

        @Option(
                names = "--oauth-client-id",
                paramLabel = "ID",
                description = "The OAuth client id.")
        @Nullable String clientId;

        @Option(
                names = "--oauth-secret-file",
                paramLabel = "FILE",
                description = "File with the client secret; - for standard input.")
        @Nullable String secretFile;

        @Option(
                names = "--oauth-scope",
                paramLabel = "SCOPE",
                description = "The token's scope; default: that of Microsoft 365.")
        @Nullable String scope;
    }

    @Command(name = "set", description = "Create a channel, or replace its settings.")
    void set(
            @Mixin Connection connection,
            @Parameters(index = "0", paramLabel = "NAME", description = "The channel.") String name,
            @Parameters(
                            index = "1",
                            paramLabel = "URL",
                            description =
                                    "smtp://HOST:PORT, smtps://HOST:PORT, a webhook's URL, or - to read it from standard input.")
                    String url,
            @Option(
                            names = "--to",
                            paramLabel = "ADDRESS",
                            split = ",",
                            description = "The e-mail recipients.")
                    @Nullable List<String> to,
            @Option(names = "--from", paramLabel = "ADDRESS", description = "The e-mail sender.")
                    @Nullable String from,
            @Option(names = "--user", paramLabel = "NAME", description = "The SMTP user name.")
                    @Nullable String user,
            @Option(
                            names = "--password-file",
                            paramLabel = "FILE",
                            description = "File with the password; - for standard input.")
                    @Nullable String passwordFile,
            @Option(names = "--no-tls", description = "For an SMTP relay without STARTTLS.")
                    boolean noTls,
            @Mixin Kind kind,
            @Mixin OauthLogin oauth,
            @Option(
                            names = "--ca-file",
                            paramLabel = "FILE",
                            description =
                                    "The server's CA, in PEM format; default: the CAs that the nodes trust.")
                    @Nullable Path caFile) {
        var request =
                new Schemas.SetChannel(
                        url.equals("-") ? SecretFile.text(url) : url,
                        null,
                        from,
                        to,
                        user,
                        passwordFile == null ? null : SecretFile.text(passwordFile),
                        noTls,
                        caFile == null ? null : TextFile.read(caFile),
                        kind.name(connection),
                        oauth.tokenUrl,
                        oauth.clientId,
                        oauth.secretFile == null ? null : SecretFile.text(oauth.secretFile),
                        oauth.scope);
        connection.print(
                Api.setChannel(name, request),
                "channel " + name + " is set; try it with 'ashlar notify test " + name + "'\n");
    }

    @Command(name = "test", description = "Send a test message.")
    void test(
            @Mixin Connection connection,
            @Parameters(paramLabel = "NAME", description = "The channel.") String name) {
        connection.print(Api.testChannel(name), "the server has accepted the message\n");
    }

    @Command(name = "list", description = "List the channels.")
    void list(@Mixin Connection connection) {
        connection.print(Api.listChannels(), NotifyCommand::table);
    }

    private static String table(List<Schemas.Channel> channels) {
        return Table.of(channels)
                .column("CHANNEL", Schemas.Channel::name)
                .column("DESTINATION", Schemas.Channel::summary)
                .column("LAST ERROR", Schemas.Channel::error)
                .render();
    }

    @Command(name = "delete", description = "Delete a channel.")
    void delete(
            @Mixin ConfirmingConnection connection,
            @Parameters(paramLabel = "NAME", description = "The channel.") String name) {
        connection.change(
                Action.of("delete channel " + name),
                Api.deleteChannel(name),
                "channel " + name + " deleted\n");
    }
}
