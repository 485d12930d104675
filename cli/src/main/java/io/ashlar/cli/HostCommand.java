package io.ashlar.cli;

import io.ashlar.api.HostSchemas;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import tools.jackson.databind.JsonNode;

/** {@code ashlar host}. */
@Command(
        name = "host",
        description = "Create, list, show and delete hosts, and set their CHAP secrets.")
final class HostCommand {
    private static final String PATH = "/v1/hosts/";

    @Command(name = "create", description = "Create a host.")
    void create(
            @Mixin Connection connection,
            @Parameters(paramLabel = "HOST", description = "Its initiator name.") String host) {
        JsonNode json =
                connection.client().change("POST", "/v1/hosts", new HostSchemas.CreateHost(host));
        if (!host.strip().matches("(?i)([in]qn|eui|naa)\\..*")) {
            connection.warn(
                    "'"
                            + host
                            + "' is not an IQN, EUI, NAA or NQN; the host must log in with exactly this name");
        }
        connection.print(json, () -> "host " + host + " created\n");
    }

    @Command(name = "list", description = "List the hosts and their mappings.")
    void list(@Mixin Connection connection) {
        JsonNode json = connection.client().get("/v1/hosts");
        connection.print(
                json, () -> StatusText.hosts(List.of(Views.of(json, HostSchemas.Host[].class))));
    }

    @Command(name = "show", description = "Show one host and its mappings.")
    void show(
            @Mixin Connection connection,
            @Parameters(paramLabel = "HOST", description = "Its initiator name.") String host) {
        JsonNode json = connection.client().get(PATH + ApiClient.segment(host));
        connection.print(json, () -> StatusText.host(Views.of(json, HostSchemas.Host.class)));
    }

    @Command(
            name = "chap",
            description = {
                "Require a host to authenticate with CHAP at each login, or turn that off.",
                "The host's user name is its initiator name, and the target's is the target name."
                        + " A secret is 12 to 128 printable ASCII characters without spaces"
                        + " (Windows accepts 12 to 16); the two must differ. Established sessions"
                        + " are not affected. Use '-' as the file to read standard input; secrets"
                        + " are never given on the command line."
            })
    void chap(
            @Mixin Connection connection,
            @Parameters(paramLabel = "HOST", description = "Its initiator name.") String host,
            @Option(
                            names = "--secret-file",
                            paramLabel = "FILE",
                            description = "File with the secret that authenticates the host.")
                    @Nullable String secretFile,
            @Option(
                            names = "--mutual-secret-file",
                            paramLabel = "FILE",
                            description =
                                    "File with the secret that authenticates the target, if the"
                                            + " host requests mutual CHAP.")
                    @Nullable String mutualSecretFile,
            @Option(names = "--none", description = "Turn off CHAP authentication.") boolean none) {
        if (none == (secretFile != null) || (none && mutualSecretFile != null)) {
            throw connection.usage("give --secret-file FILE, or --none");
        }
        if ("-".equals(secretFile) && "-".equals(mutualSecretFile)) {
            throw connection.usage("standard input can hold one secret only; use a file");
        }
        String path = PATH + ApiClient.segment(host) + "/chap";
        JsonNode json =
                secretFile == null
                        ? connection.client().change("DELETE", path, null)
                        : connection
                                .client()
                                .change(
                                        "PUT",
                                        path,
                                        new HostSchemas.HostChap(
                                                SecretFile.read(secretFile),
                                                mutualSecretFile == null
                                                        ? null
                                                        : SecretFile.read(mutualSecretFile)));
        warnOfNvme(connection, json);
        connection.print(
                json,
                () ->
                        "host "
                                + host
                                + (none
                                        ? " logs in without a secret\n"
                                        : " must log in by CHAP\n"));
    }

    @Command(
            name = "nqn",
            description = {
                "Add or remove an NQN with which a host connects over NVMe.",
                "With this NQN the host sees the volumes that are mapped to it. Linux keeps it in"
                        + " /etc/nvme/hostnqn."
            })
    void nqn(
            @Mixin Connection connection,
            @Parameters(paramLabel = "HOST", description = "Its initiator name.") String host,
            @Parameters(paramLabel = "NQN", description = "Its NVMe qualified name.") String nqn,
            @Option(names = "--remove", description = "Remove the NQN.") boolean remove) {
        JsonNode json =
                connection
                        .client()
                        .change(
                                remove ? "DELETE" : "PUT",
                                PATH + ApiClient.segment(host) + "/nqns/" + ApiClient.segment(nqn),
                                null);
        warnOfNvme(connection, json);
        connection.print(
                json,
                () -> "host " + host + " is " + (remove ? "not " : "") + nqn + " with NVMe\n");
    }

    /** An NQN cannot prove a CHAP secret, and must not be a way around it. */
    private static void warnOfNvme(Connection connection, JsonNode host) {
        String name = host.path("name").asString("");
        boolean usesNvme = name.startsWith("nqn.") || !host.path("nqns").isEmpty();
        if (usesNvme && !host.path("chap").asString("NONE").equals("NONE")) {
            connection.warn(
                    "host "
                            + name
                            + " has a CHAP secret, so its next NVMe connection is refused and it loses"
                            + " its NVMe disks; undo this, or make the NQN a host of its own");
        }
    }

    @Command(name = "delete", description = "Delete a host that has no mappings, and its secrets.")
    void delete(
            @Mixin Connection connection,
            @Mixin Caution caution,
            @Parameters(paramLabel = "HOST", description = "Its initiator name.") String host) {
        caution.change(
                connection,
                new Caution.Deed("delete host " + host + " and its secrets", false),
                "DELETE",
                PATH + ApiClient.segment(host),
                null,
                _ -> "host " + host + " deleted\n");
    }
}
