package io.ashlar.cli.commands;

import io.ashlar.api.Api;
import io.ashlar.cli.access.DeviceSignIn;
import io.ashlar.cli.client.ClusterClient;
import io.ashlar.cli.client.Credentials;
import io.ashlar.cli.client.Login;
import io.ashlar.cli.client.Target;
import io.ashlar.cli.common.CliException;
import io.ashlar.cli.common.Invocation;
import io.ashlar.cli.common.SecretFile;
import io.ashlar.common.Reason;
import io.ashlar.security.ClusterTrust;
import io.ashlar.security.CredentialException;
import io.ashlar.security.Pem;
import io.ashlar.security.Secrets;
import java.io.Console;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code ashlar login}. */
@Command(
        name = "login",
        description = {
            "Save a secure cluster's addresses, its CA and a token for later commands.",
            "They go to ~/.config/ashlar/login.json, or to the file that $ASHLAR_LOGIN names."
                    + " 'ashlar token create' prints a token and the CA's fingerprint."
        })
public final class LoginCommand implements Runnable {
    @Mixin private Invocation invocation;

    @Parameters(paramLabel = "ADDRESS", description = "Any node; the others are looked up.")
    private String address = "";

    @Option(
            names = "--ca-fingerprint",
            paramLabel = "SHA256",
            description = "The fingerprint of the cluster's CA certificate.")
    private @Nullable String fingerprint;

    @Option(names = "--ca", paramLabel = "FILE", description = "Or the CA certificate itself.")
    private @Nullable Path caFile;

    @Option(
            names = "--token-file",
            paramLabel = "FILE",
            description = "The token; default: ask for it, or read standard input.")
    private @Nullable String tokenFile;

    @Option(
            names = "--sso",
            description = "Or sign in with a browser, through the cluster's provider.")
    private boolean isSso;

    @Option(
            names = "--project",
            paramLabel = "NAME",
            description = "With --sso: the project to use, if your groups have access to several.")
    private @Nullable String project;

    @Override
    public void run() {
        ClusterTrust trust = trust();
        if (isSso ? tokenFile != null : project != null) {
            throw CliException.usage(
                    "give either --token-file, or --sso with an optional --project");
        }
        String token =
                isSso ? DeviceSignIn.run(client(trust, ""), project, invocation.out()) : token();
        ClusterClient client = client(trust, token);
        var nodes = client.call(Api.listNodes());
        String urls =
                Stream.concat(
                                client.nodes().stream().map(URI::toString),
                                nodes.stream().map(node -> "https://" + node.addresses().api()))
                        .distinct()
                        .collect(Collectors.joining(","));
        Path file = Login.file();
        try {
            new Login(urls, Pem.of(trust.ca().orElseThrow()), token).write(file);
        } catch (IOException e) {
            throw CliException.failed(
                    file
                            + " cannot be written: "
                            + Reason.of(e)
                            + "; name another with ASHLAR_LOGIN");
        }
        invocation.out().printf("logged in to %s; saved in %s%n", urls, file);
    }

    private ClusterClient client(ClusterTrust trust, String token) {
        ClusterClient client =
                new ClusterClient(address, Optional.of(new Credentials(trust, token)));
        if (client.nodes().stream().anyMatch(node -> node.getScheme().equals("http"))) {
            throw CliException.usage("a login needs HTTPS; leave http:// out");
        }
        return client;
    }

    private ClusterTrust trust() {
        if (caFile != null && fingerprint == null) {
            return Target.trust(caFile);
        }
        if (caFile != null || fingerprint == null) {
            throw CliException.usage(
                    "give either --ca-fingerprint, which 'ashlar token create' prints, or --ca");
        }
        String digits = fingerprint.strip().replace(":", "").toLowerCase(Locale.ROOT);
        if (!digits.matches("[0-9a-f]{64}")) {
            throw CliException.usage(
                    "--ca-fingerprint takes 64 hexadecimal digits; copy all of them");
        }
        return ClusterTrust.pinned(digits);
    }

    private String token() {
        Console console = System.console();
        String text;
        if (tokenFile == null && console != null && console.isTerminal()) {
            char[] typed = console.readPassword("Token: ");
            text = typed == null ? "" : new String(typed);
        } else {
            text = SecretFile.text(tokenFile == null ? "-" : tokenFile);
        }
        try {
            return Secrets.parseApiToken(text);
        } catch (CredentialException e) {
            throw CliException.failed("the token cannot be used: " + e.getMessage());
        }
    }

    /** {@code ashlar logout}. */
    @Command(
            name = "logout",
            description = "Delete the saved login. The token stays valid until it is revoked.")
    public static final class Logout implements Runnable {
        @Mixin private Invocation invocation;

        @Override
        public void run() {
            Path file = Login.file();
            try {
                String result = Files.deleteIfExists(file) ? "deleted " : "there is no login in ";
                invocation.out().printf("%s%s%n", result, file);
            } catch (IOException e) {
                throw CliException.failed(file + " cannot be deleted: " + Reason.of(e));
            }
        }
    }
}
