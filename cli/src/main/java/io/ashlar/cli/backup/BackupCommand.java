package io.ashlar.cli.backup;

import io.ashlar.api.Api;
import io.ashlar.api.Schemas;
import io.ashlar.cli.client.Action;
import io.ashlar.cli.client.ClusterClient;
import io.ashlar.cli.client.ConfirmingConnection;
import io.ashlar.cli.client.Connection;
import io.ashlar.cli.client.Reply;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/** {@code ashlar backup}. */
@Command(
        name = "backup",
        description = "Back up volumes to S3 or a directory, and restore them.",
        subcommands = {RepositoryCommand.class, PolicyCommand.class, ExtractCommand.class},
        addMethodSubcommands = false)
public final class BackupCommand {
    @Command(name = "run", description = "Start a backup now.")
    void run(
            @Mixin Connection connection,
            @Mixin WaitOption wait,
            @Parameters(paramLabel = "POLICY", description = "The policy.") String name) {
        var reply = connection.send(Api.runBackup(name));
        if (wait.isWanted()) {
            WaitOption.forBackup(connection, name);
        } else {
            String text =
                    "a backup of policy %s starts; 'ashlar backup status' shows its progress\n";
            connection.print(reply, _ -> text.formatted(name));
        }
    }

    @Command(
            name = "verify",
            description = {
                "Download and authenticate all backups of a policy.",
                "If the newest is damaged, a new backup is made. With --wait, damage gives exit code 1."
            })
    void verify(
            @Mixin Connection connection,
            @Mixin WaitOption wait,
            @Parameters(paramLabel = "POLICY", description = "The policy.") String name) {
        var reply = connection.send(Api.verifyBackups(name));
        if (wait.isWanted()) {
            WaitOption.forVerification(connection, name);
        } else {
            String text =
                    "the backups of policy %s are being verified; 'ashlar backup status' shows the progress\n";
            connection.print(reply, _ -> text.formatted(name));
        }
    }

    @Command(
            name = "status",
            description =
                    "Show the policies and their progress, and the volumes that are being restored.")
    void status(
            @Mixin Connection connection,
            @Parameters(
                            paramLabel = "POLICY",
                            arity = "0..1",
                            description = "Show this one in full.")
                    @Nullable String name) {
        if (name != null) {
            connection.print(Api.showBackupPolicy(name), BackupText::policy);
            return;
        }
        var policies = connection.send(Api.listBackupPolicies());
        var fills = connection.send(Api.listRestores());
        ObjectNode both = JsonNodeFactory.instance.objectNode();
        both.set("policies", policies.json());
        both.set("restores", fills.json());
        connection.print(
                both,
                () -> BackupText.policies(policies.value()) + BackupText.fills(fills.value()));
    }

    @Command(
            name = "list",
            description = "List the backups in a repository, also those of other clusters.")
    void list(
            @Mixin Connection connection,
            @Parameters(paramLabel = "REPOSITORY", description = "The repository.")
                    String repository) {
        connection.print(backups(connection, repository), BackupText::backups);
    }

    /** Oldest first. Warns of series that are unreadable. */
    private static Reply<List<Schemas.VolumeBackup>> backups(
            Connection connection, String repository) {
        JsonNode all = connection.send(Api.listBackupSeries(repository)).json();
        BackupText.warnings(
                        all.valueStream()
                                .map(each ->
                                        ClusterClient.convert(each, Schemas.BackupSeries.class))
                                .toList())
                .forEach(connection::warn);
        ArrayNode backups = JsonNodeFactory.instance.arrayNode();
        all.valueStream()
                .flatMap(each -> each.path("backups").valueStream())
                .sorted(Comparator.comparing(backup -> backup.path("time").asString()))
                .forEach(backups::add);
        return new Reply<>(Api.listVolumeBackups(repository), backups);
    }

    @Command(
            name = "delete",
            description = {
                "Delete a backup or a whole series, and free its space.",
                "The newest backup of a series can be deleted only with the series. Delete a series' policy first."
            })
    void delete(
            @Mixin ConfirmingConnection connection,
            @Parameters(index = "0", paramLabel = "REPOSITORY", description = "The repository.")
                    String repository,
            @Parameters(
                            index = "1",
                            paramLabel = "ID",
                            description =
                                    "The backup's id; with --series, the part before its dash.")
                    String id,
            @Option(names = "--series", description = "Delete all backups of the series.")
                    boolean isSeries,
            @Option(
                            names = "--force",
                            description = "Even if a restore from it began within the last week.")
                    boolean isForced) {
        var call =
                isSeries
                        ? Api.deleteBackupSeries(repository, id, isForced)
                        : Api.deleteVolumeBackup(repository, id, isForced);
        new CleanupRequest(connection, call)
                .send(ids ->
                        Action.deleting(
                                isSeries
                                        ? "delete series "
                                                + id
                                                + " with its "
                                                + ids.size()
                                                + " backups"
                                        : "delete backup " + id));
    }

    @Command(
            name = "prune",
            description = {
                "Free space now; this works even if the repository is full.",
                "Applies the policies' retention without the one-day grace period, and deletes unreferenced objects."
            })
    void prune(
            @Mixin ConfirmingConnection connection,
            @Parameters(paramLabel = "REPOSITORY", description = "The repository.")
                    String repository) {
        new CleanupRequest(connection, Api.pruneBackupRepository(repository))
                .send(ids ->
                        Action.of(
                                        "prune repository "
                                                + repository
                                                + (ids.isEmpty()
                                                        ? ""
                                                        : ", and delete the backups "
                                                                + String.join(", ", ids)))
                                .deletingIf(!ids.isEmpty()));
    }

    @Command(
            name = "restore",
            description = {
                "Create volumes from a backup.",
                "They can be mapped and used at once, and are filled in the background."
            })
    void restore(
            @Mixin Connection connection,
            @Mixin WaitOption wait,
            @Parameters(index = "0", paramLabel = "REPOSITORY", description = "The repository.")
                    String repository,
            @Parameters(
                            index = "1",
                            paramLabel = "BACKUP",
                            description = "Its id, or a policy for that policy's newest backup.")
                    String backup,
            @Option(
                            names = "--volume",
                            paramLabel = "VOLUME",
                            split = ",",
                            description = "Restore only these volumes; default: all.")
                    @Nullable List<String> volumes,
            @Option(
                            names = "--as",
                            paramLabel = "NAME",
                            description = "The new name of a single volume.")
                    @Nullable String name,
            @Option(
                            names = "--suffix",
                            paramLabel = "TEXT",
                            description = "Append this to each volume's name.")
                    @Nullable String suffix,
            @Option(
                            names = "--pool",
                            paramLabel = "POOL",
                            description = "Their pool; default: 'default'.")
                    @Nullable String pool,
            @Option(
                            names = "--encrypted",
                            description = "Encrypt them, even if the originals were not encrypted.")
                    boolean isEncrypted,
            @Option(
                            names = "--unpinned",
                            description =
                                    "Restore even if the backup cannot be pinned, as with read-only credentials. No cluster may prune it until the volumes are filled.")
                    boolean isUnpinned) {
        var request =
                new Schemas.RestoreBackup(
                        repository,
                        backup,
                        volumes,
                        name,
                        suffix,
                        pool,
                        isEncrypted ? true : null,
                        isUnpinned ? true : null);
        var reply = connection.send(Api.restoreBackup(request));
        wait.forFills(connection, reply.json(), reply::value);
    }
}
