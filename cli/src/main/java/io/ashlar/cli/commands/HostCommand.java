package io.ashlar.cli.commands;

import io.ashlar.api.Api;
import io.ashlar.api.Call;
import io.ashlar.api.Schemas;
import io.ashlar.cli.client.Action;
import io.ashlar.cli.client.ConfirmingConnection;
import io.ashlar.cli.client.Connection;
import io.ashlar.cli.client.StaleViewOption;
import io.ashlar.cli.common.SecretFile;
import io.ashlar.cli.text.StatusText;
import io.ashlar.cli.text.Table;
import io.ashlar.common.crypt.Nonces;
import io.ashlar.common.crypt.NvmeKey;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** {@code ashlar host}. */
@Command(
        name = "host",
        description = "Create, list, show, fence and delete hosts, and set their secrets and keys.",
        addMethodSubcommands = false)
public final class HostCommand {

    /** The option of the commands that can lock a host out of a protocol. */
    static final class Force {
        @Option(
                names = "--force",
                description =
                        "Go on even if the host is left with secrets for only one of iSCSI and NVMe, so that it cannot use the other.")
        private boolean isForced;
    }

    /** The options that supply an NVMe key. */
    static final class KeySource {
        @Option(
                names = "--key-file",
                paramLabel = "FILE",
                description = "File with the host's key, or '-' for standard input.")
        private @Nullable String file;

        @Option(names = "--generate", description = "Generate a key and print it, this once.")
        private boolean generates;

        @Option(names = "--none", description = "Remove the key.")
        private boolean removes;

        /** The key in its text form; null to remove it. */
        @Nullable String key(Connection connection, NvmeKey.Kind kind) {
            if ((file != null ? 1 : 0) + (generates ? 1 : 0) + (removes ? 1 : 0) != 1) {
                throw connection.usage("give one of --key-file FILE, --generate and --none");
            }
            return key(kind, file, generates);
        }

        static @Nullable String key(NvmeKey.Kind kind, @Nullable String file, boolean generates) {
            if (file != null) {
                return SecretFile.read(file, kind).reveal();
            }
            return generates ? NvmeKey.generate(kind, Nonces.system()).reveal() : null;
        }
    }

    @Command(name = "create", description = "Create a host.")
    void create(
            @Mixin Connection connection,
            @Parameters(paramLabel = "HOST", description = "Its initiator name.") String host) {
        var reply = connection.send(Api.createHost(new Schemas.CreateHost(host)));
        if (!host.strip().matches("(?i)([in]qn|eui|naa)\\..*")) {
            connection.warn(
                    "'"
                            + host
                            + "' is not an IQN, EUI, NAA or NQN; the host must log in with exactly this name");
        }
        connection.print(reply, _ -> "host " + host + " created\n");
    }

    @Command(name = "list", description = "List the hosts and their mappings.")
    void list(@Mixin Connection connection) {
        connection.print(Api.listHosts(), StatusText::hosts);
    }

    @Command(name = "show", description = "Show one host and its mappings.")
    void show(
            @Mixin Connection connection,
            @Parameters(paramLabel = "HOST", description = "Its initiator name.") String host) {
        connection.print(Api.showHost(host), StatusText::host);
    }

    @Command(
            name = "set",
            description =
                    "Set a host's site; its optimized paths and its reads then stay in that site.")
    void set(
            @Mixin Connection connection,
            @Parameters(paramLabel = "HOST", description = "Its initiator name.") String host,
            @Option(
                            names = "--site",
                            paramLabel = "SITE",
                            required = true,
                            description = "A site that has servers; '' for none.")
                    String site) {
        connection.print(Api.setHost(host, new Schemas.HostSettings(site)), StatusText::host);
    }

    @Command(
            name = "paths",
            description = "List the iSCSI sessions and NVMe controllers that hosts have now.")
    void paths(@Mixin Connection connection) {
        var reply = connection.send(Api.listPaths());
        Schemas.HostPaths all = reply.value();
        all.silent()
                .forEach(node ->
                        connection.warn(
                                "node " + node + " does not respond; its paths are missing"));
        var table =
                Table.of(all.paths())
                        .column("HOST", Schemas.HostPath::host)
                        .column("NODE", Schemas.HostPath::node)
                        .column("PROTOCOL", HostCommand::protocol)
                        .column("INITIATOR PORT", Schemas.HostPath::initiatorPort);
        connection.print(reply.json(), table::render);
    }

    private static String protocol(Schemas.HostPath path) {
        return path.protocol() + (path.transport().equals("rdma") ? "/rdma" : "");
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
            @Option(names = "--none", description = "Turn off CHAP authentication.") boolean none,
            @Mixin Force force) {
        if (none == (secretFile != null) || (none && mutualSecretFile != null)) {
            throw connection.usage("give --secret-file FILE, or --none");
        }
        if ("-".equals(secretFile) && "-".equals(mutualSecretFile)) {
            throw connection.usage("standard input can hold one secret only; use a file");
        }
        String secret = secretFile == null ? null : SecretFile.read(secretFile);
        String mutual = mutualSecretFile == null ? null : SecretFile.read(mutualSecretFile);
        var call =
                none
                        ? Api.removeChap(host, force.isForced)
                        : Api.setChap(host, new Schemas.HostChap(secret, mutual), force.isForced);
        String result = none ? " logs in without a secret\n" : " must log in by CHAP\n";
        connection.print(change(connection, call), () -> "host " + host + result);
    }

    @Command(
            name = "dhchap",
            description = {
                "Require a host to authenticate over NVMe with DH-HMAC-CHAP, or turn that off.",
                "Keys have the DHHC-1 format of 'nvme gen-dhchap-key' and apply to all NQNs of the"
                        + " host. They cannot be read back. Established connections are not affected."
            })
    void dhchap(
            @Mixin Connection connection,
            @Parameters(paramLabel = "HOST", description = "Its initiator name.") String host,
            @Mixin KeySource source,
            @Option(
                            names = "--controller-key-file",
                            paramLabel = "FILE",
                            description =
                                    "With --key-file: file with the key that authenticates the controller, if the host requests it.")
                    @Nullable String controllerFile,
            @Option(
                            names = "--mutual",
                            description = "With --generate: generate a controller key too.")
                    boolean mutual,
            @Mixin Force force) {
        if ((controllerFile != null && source.file == null) || (mutual && !source.generates)) {
            throw connection.usage(
                    "--controller-key-file needs --key-file, and --mutual needs --generate");
        }
        if ("-".equals(source.file) && "-".equals(controllerFile)) {
            throw connection.usage("standard input can hold one key only; use a file");
        }
        String key = source.key(connection, NvmeKey.Kind.DHCHAP);
        String controllerKey = KeySource.key(NvmeKey.Kind.DHCHAP, controllerFile, mutual);
        var keys = new Schemas.HostDhchap(key, controllerKey);
        var call =
                key == null
                        ? Api.removeDhchap(host, force.isForced)
                        : Api.setDhchap(host, keys, force.isForced);
        String text =
                "host "
                        + host
                        + (key == null
                                ? " has no DH-HMAC-CHAP key\n"
                                : " must authenticate with DH-HMAC-CHAP\n");
        changeKeys(
                connection,
                call,
                text,
                source.generates ? key : null,
                mutual ? controllerKey : null);
    }

    @Command(
            name = "tls",
            description = {
                "Require a host to connect over NVMe with TLS 1.3, or turn that off.",
                "The pre-shared key has the NVMeTLSkey-1 format of 'nvme gen-tls-key' and applies to"
                        + " all NQNs of the host. It cannot be read back. Established connections are not affected."
            })
    void tls(
            @Mixin Connection connection,
            @Parameters(paramLabel = "HOST", description = "Its initiator name.") String host,
            @Mixin KeySource source,
            @Mixin Force force) {
        String key = source.key(connection, NvmeKey.Kind.TLS);
        var call =
                key == null
                        ? Api.removeTls(host, force.isForced)
                        : Api.setTls(host, new Schemas.HostTls(key), force.isForced);
        String text =
                "host " + host + (key == null ? " has no TLS key\n" : " must connect with TLS\n");
        changeKeys(connection, call, text, source.generates ? key : null, null);
    }

    /** Sends a change, and prints the result with the keys that were generated here. */
    private static void changeKeys(
            Connection connection,
            Call<Schemas.Host> call,
            String result,
            @Nullable String key,
            @Nullable String controllerKey) {
        ObjectNode json = (ObjectNode) change(connection, call);
        StringBuilder text = new StringBuilder(result);
        if (key != null) {
            json.put("key", key);
            text.append("key             ").append(key).append('\n');
        }
        if (controllerKey != null) {
            json.put("controllerKey", controllerKey);
            text.append("controller key  ").append(controllerKey).append('\n');
        }
        connection.print(json, text::toString);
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
            @Option(names = "--remove", description = "Remove the NQN.") boolean remove,
            @Mixin Force force,
            @Mixin StaleViewOption staleViews) {
        var call = remove ? Api.removeNqn(host, nqn) : Api.addNqn(host, nqn, force.isForced);
        connection.print(
                change(connection, staleViews.applyTo(call)),
                () -> "host " + host + " is " + (remove ? "not " : "") + nqn + " with NVMe\n");
    }

    /**
     * Sends a change, and warns if the host then has secrets for only one protocol, which locks it
     * out of the other.
     */
    private static JsonNode change(Connection connection, Call<Schemas.Host> call) {
        JsonNode host = connection.send(call).json();
        String name = host.path("name").asString("");
        boolean isNqn = name.startsWith("nqn.");
        boolean hasChap = !host.path("chap").asString("NONE").equals("NONE");
        boolean hasNvmeKey =
                !host.path("dhchap").asString("NONE").equals("NONE")
                        || host.path("tls").asBoolean(false);
        if (hasChap && !hasNvmeKey && (isNqn || !host.path("nqns").isEmpty())) {
            connection.warn(
                    "host "
                            + name
                            + " has a CHAP secret and no NVMe key, so it loses its NVMe disks at its next"
                            + " reconnect; set a key with 'ashlar host dhchap' or 'ashlar host tls'");
        } else if (hasNvmeKey && !hasChap && !isNqn) {
            connection.warn(
                    "host "
                            + name
                            + " has an NVMe key and no CHAP secret, so it cannot log in over iSCSI;"
                            + " if it needs to, set a secret with 'ashlar host chap'");
        }
        return host;
    }

    @Command(
            name = "fence",
            description = {
                "Block a host's access to all volumes, and keep its mappings.",
                "The command returns when none of the host's I/O can take effect any more, through any node. Its reservations are kept."
            })
    void fence(
            @Mixin ConfirmingConnection connection,
            @Parameters(paramLabel = "HOST", description = "Its initiator name.") String host) {
        connection.change(
                Action.of("take all volumes away from host " + host),
                Api.fenceHost(host),
                "host " + host + " is fenced\n");
    }

    @Command(name = "unfence", description = "Give a fenced host access to its volumes again.")
    void unfence(
            @Mixin Connection connection,
            @Parameters(paramLabel = "HOST", description = "Its initiator name.") String host,
            @Mixin StaleViewOption staleViews) {
        connection.print(
                staleViews.applyTo(Api.unfenceHost(host)), "host " + host + " is unfenced\n");
    }

    @Command(name = "delete", description = "Delete a host that has no mappings, and its secrets.")
    void delete(
            @Mixin ConfirmingConnection connection,
            @Parameters(paramLabel = "HOST", description = "Its initiator name.") String host,
            @Mixin StaleViewOption staleViews) {
        connection.change(
                Action.of("delete host " + host + " and its secrets"),
                staleViews.applyTo(Api.deleteHost(host)),
                "host " + host + " deleted\n");
    }
}
