package io.ashlar.cli.mirror;

import io.ashlar.api.Api;
import io.ashlar.api.Schemas;
import io.ashlar.cli.client.Action;
import io.ashlar.cli.client.ConfirmingConnection;
import io.ashlar.cli.client.Connection;
import io.ashlar.cli.common.SecretFile;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code ashlar mirror peer}. */
@Command(
        name = "peer",
        description = "Pair this cluster with others.",
        addMethodSubcommands = false)
final class PeerCommand {
    private static final String NAME = "Your name for the other cluster.";

    /** Where the peer reaches this cluster. */
    static final class OwnAddresses {
        @Option(
                names = "--own-address",
                paramLabel = "HOST:PORT",
                split = ",",
                description =
                        "This cluster's API as the peer reaches it; default: that of each node.")
        @Nullable List<String> all;
    }

    @Command(
            name = "invite",
            description = {
                "Print an invitation for 'ashlar mirror peer add' on the other cluster.",
                "It is a secret, and valid once, for a day. For an existing peer, it replaces the token and the addresses."
            })
    void invite(
            @Mixin Connection connection,
            @Mixin OwnAddresses addresses,
            @Parameters(index = "0", paramLabel = "NAME", description = NAME) String name) {
        connection.print(
                Api.inviteMirrorPeer(name, new Schemas.InvitePeer(addresses.all)),
                invitation -> invitation.secret() + "\n");
    }

    @Command(name = "add", description = "Pair with the cluster that has printed an invitation.")
    void add(
            @Mixin Connection connection,
            @Mixin OwnAddresses addresses,
            @Parameters(index = "0", paramLabel = "NAME", description = NAME) String name,
            @Parameters(
                            index = "1",
                            paramLabel = "FILE",
                            description = "The invitation; - for standard input.")
                    String file) {
        connection.print(
                Api.addMirrorPeer(name, new Schemas.AddPeer(SecretFile.text(file), addresses.all)),
                "paired with "
                        + name
                        + "; run 'ashlar mirror set' on the cluster that has the volumes\n");
    }

    @Command(name = "list", description = "List the peers.")
    void list(@Mixin Connection connection) {
        connection.print(Api.listMirrorPeers(), MirrorText::peers);
    }

    @Command(
            name = "set",
            description = "Replace a peer's addresses, after its nodes have changed.")
    void set(
            @Mixin Connection connection,
            @Parameters(index = "0", paramLabel = "NAME", description = NAME) String name,
            @Parameters(
                            index = "1..*",
                            arity = "1..*",
                            paramLabel = "HOST:PORT",
                            description = "Its nodes' API.")
                    List<String> addresses) {
        connection.print(
                Api.changeMirrorPeer(name, new Schemas.ChangePeer(addresses)),
                "peer " + name + " changed\n");
    }

    @Command(name = "delete", description = "Delete a peer, and revoke its token.")
    void delete(
            @Mixin ConfirmingConnection connection,
            @Parameters(index = "0", paramLabel = "NAME", description = NAME) String name,
            @Option(
                            names = "--force",
                            description =
                                    "Even if mirrors use it; they continue when it is paired again.")
                    boolean isForced) {
        connection.change(
                Action.of("delete peer " + name).askingIf(!isForced),
                Api.removeMirrorPeer(name, isForced).checkingProtection(),
                "peer " + name + " deleted\n");
    }
}
