package io.ashlar.cli.commands;

import io.ashlar.api.Api;
import io.ashlar.api.Schemas;
import io.ashlar.cli.client.Connection;
import io.ashlar.cli.common.CliException;
import io.ashlar.cli.common.Invocation;
import io.ashlar.cli.setup.FileOwners;
import io.ashlar.cli.text.Table;
import io.ashlar.cli.text.Words;
import io.ashlar.common.Reason;
import io.ashlar.common.crypt.KeyFile;
import io.ashlar.common.crypt.KeyFileException;
import io.ashlar.common.crypt.KeyId;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** {@code ashlar key}. */
@Command(
        name = "key",
        description = "Create, list and rotate the cluster keys, on which all encryption depends.",
        addMethodSubcommands = false)
public final class KeyCommand {
    /** The cluster cannot know which of these files still exist. */
    private static final String KEEP_OLDER_KEYS =
            "Keep the older keys in the key files: exported streams, state exports and copies of disks need the key of their time.";

    @Command(
            name = "create",
            description = {
                "Create a file with a cluster key, or add a newer key to it.",
                "Copy the file to every node, readable only by the node's user, and set it as"
                        + " 'keyFile' in the node's configuration. Keep a backup in a safe place:"
                        + " without the keys, encrypted data is lost. After adding a key, see"
                        + " 'ashlar key rotate'."
            })
    void create(
            @Mixin Invocation invocation,
            @Parameters(
                            paramLabel = "FILE",
                            arity = "0..1",
                            defaultValue = "cluster.keys",
                            description = "The file; default: ${DEFAULT-VALUE}.")
                    Path file) {
        boolean isNew = !Files.exists(file);
        try {
            KeyId id = KeyFile.add(file);
            if (isNew) {
                FileOwners.giveKeyFileToItsNode(file);
            }
            invocation
                    .out()
                    .printf("%s %s key %s%n", file, isNew ? "made, with" : "has the newer", id);
        } catch (KeyFileException e) {
            throw CliException.failed(String.valueOf(e.getMessage()));
        } catch (IOException e) {
            throw CliException.failed(
                    "%s was made, but cannot be given to the node's user (%s); 'chown' it"
                            .formatted(file, Reason.of(e)));
        }
    }

    @Command(
            name = "list",
            description = {
                "List the cluster keys, newest last, with the nodes that have them and what they"
                        + " encrypt.",
                KEEP_OLDER_KEYS
            })
    void list(@Mixin Connection connection) {
        connection.print(Api.listKeys(), KeyCommand::keys);
    }

    static String keys(List<Schemas.Key> keys) {
        return Table.of(keys)
                        .column("KEY", Schemas.Key::id)
                        .column("NODES", key -> Words.join(", ", key.nodes()))
                        .column("VOLUMES", Schemas.Key::volumes)
                        .column("HOSTS", Schemas.Key::hosts)
                        .column(
                                "REPOSITORIES",
                                key -> Objects.requireNonNullElse(key.repositories(), 0))
                        .column("PEERS", key -> Objects.requireNonNullElse(key.peers(), 0))
                        .column("CHANNELS", key -> Objects.requireNonNullElse(key.channels(), 0))
                        .column("SSO", key -> Objects.requireNonNullElse(key.providers(), 0))
                        .column("EXPORTS", _ -> "unknown")
                        .render()
                + (keys.size() > 1 ? KEEP_OLDER_KEYS + "\n" : "");
    }

    @Command(
            name = "rotate",
            description = {
                "Re-encrypt volume keys and secrets with the newest cluster key.",
                "Refused while a node lacks the newest key. No data is rewritten: volumes keep"
                        + " their own keys, and only those keys are re-encrypted.",
                "Anyone with an old key file and an old copy of a node's disk still has the"
                        + " volume keys. If that is a risk, copy the data to new volumes, and"
                        + " delete the old ones."
            })
    void rotate(@Mixin Connection connection) {
        connection.print(
                Api.rotateKeys(),
                done ->
                        "the cluster's secrets are encrypted with key "
                                + done.key()
                                + "; re-encrypted "
                                + done.volumes()
                                + " volumes' keys and "
                                + done.hosts()
                                + " hosts' secrets\n"
                                + KEEP_OLDER_KEYS
                                + "\n");
    }
}
