package io.ashlar.cli.backup;

import io.ashlar.api.Schemas;
import io.ashlar.cli.client.ClusterClient;
import io.ashlar.cli.client.Confirmation;
import io.ashlar.cli.client.Connection;
import io.ashlar.cli.common.CliException;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/** {@code ashlar backup}. */
@Command(
        name = "backup",
        description = "Back up volumes to S3 or a directory, and restore them.",
        subcommands = {RepositoryCommand.class, PolicyCommand.class, ExtractCommand.class})
public final class BackupCommand {
    @Command(name = "run", description = "Start a backup now.")
    void run(
            @Mixin Connection connection,
            @Mixin WaitOption wait,
            @Parameters(paramLabel = "POLICY", description = "The policy.") String name) {
        JsonNode json = connection.client().change("POST", PolicyCommand.path(name) + "/run", null);
        if (wait.isWanted()) {
            WaitOption.forBackup(connection, name);
        } else {
            connection.print(
                    json,
                    () ->
                            "a backup of policy "
                                    + name
                                    + " starts; 'ashlar backup status' shows its progress\n");
        }
    }

    @Command(
            name = "verify",
            description = {
                "Download and authenticate all backups of a policy.",
                "If the newest is damaged, an intact one follows. With --wait, damage gives exit code 1."
            })
    void verify(
            @Mixin Connection connection,
            @Mixin WaitOption wait,
            @Parameters(paramLabel = "POLICY", description = "The policy.") String name) {
        JsonNode json =
                connection.client().change("POST", PolicyCommand.path(name) + "/verify", null);
        if (wait.isWanted()) {
            WaitOption.forVerification(connection, name);
        } else {
            connection.print(
                    json,
                    () ->
                            "the backups of policy "
                                    + name
                                    + " are being verified; 'ashlar backup status' shows the progress\n");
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
            JsonNode json = connection.client().get(PolicyCommand.path(name));
            connection.print(
                    json,
                    () ->
                            BackupText.policy(
                                    ClusterClient.convert(json, Schemas.BackupPolicy.class)));
            return;
        }
        JsonNode policies = connection.client().get(PolicyCommand.PATH);
        JsonNode fills = connection.client().get("/v1/restores");
        ObjectNode both = JsonNodeFactory.instance.objectNode();
        both.set("policies", policies);
        both.set("restores", fills);
        connection.print(
                both,
                () ->
                        BackupText.policies(
                                        List.of(
                                                ClusterClient.convert(
                                                        policies, Schemas.BackupPolicy[].class)))
                                + BackupText.fills(
                                        List.of(
                                                ClusterClient.convert(
                                                        fills, Schemas.Fill[].class))));
    }

    @Command(
            name = "list",
            description = "List the backups in a repository, also those of other clusters.")
    void list(
            @Mixin Connection connection,
            @Parameters(paramLabel = "REPOSITORY", description = "The repository.")
                    String repository) {
        JsonNode json = backups(connection, RepositoryCommand.path(repository));
        connection.print(
                json,
                () ->
                        BackupText.backups(
                                List.of(
                                        ClusterClient.convert(
                                                json, Schemas.VolumeBackup[].class))));
    }

    /** Oldest first. Warns of series that are unreadable. */
    private static JsonNode backups(Connection connection, String path) {
        JsonNode all;
        try {
            all = connection.client().get(path + "/series");
        } catch (CliException e) {
            if (String.valueOf(e.getMessage()).contains(path + "/series")) {
                return connection.client().get(path + "/backups"); // a node of release 0.4
            }
            throw e;
        }
        BackupText.warnings(
                        all.valueStream()
                                .map(series ->
                                        ClusterClient.convert(series, Schemas.BackupSeries.class))
                                .toList())
                .forEach(connection::warn);
        return JsonNodeFactory.instance
                .arrayNode()
                .addAll(
                        all.valueStream()
                                .flatMap(series -> series.path("backups").valueStream())
                                .sorted(
                                        Comparator.comparing(
                                                backup -> backup.path("time").asString()))
                                .toList());
    }

    @Command(
            name = "delete",
            description = {
                "Delete a backup or a whole series, and free its space.",
                "The newest backup of a series can be deleted only with the series, and that only after its policy."
            })
    void delete(
            @Mixin Connection connection,
            @Mixin Confirmation confirmation,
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
        String path =
                RepositoryCommand.path(repository)
                        + (isSeries ? "/series/" : "/backups/")
                        + ClusterClient.segment(id)
                        + (isForced ? "?force=true" : "");
        new CleanupRequest(connection, "DELETE", path)
                .send(
                        confirmation,
                        ids ->
                                new Confirmation.Action(
                                        isSeries
                                                ? "delete series "
                                                        + id
                                                        + " with its "
                                                        + ids.size()
                                                        + " backups"
                                                : "delete backup " + id,
                                        true));
    }

    @Command(
            name = "prune",
            description = {
                "Free space now, also if the repository is full.",
                "Applies the policies' retention without its day of grace, and deletes what no backup needs."
            })
    void prune(
            @Mixin Connection connection,
            @Mixin Confirmation confirmation,
            @Parameters(paramLabel = "REPOSITORY", description = "The repository.")
                    String repository) {
        new CleanupRequest(connection, "POST", RepositoryCommand.path(repository) + "/prune")
                .send(
                        confirmation,
                        ids ->
                                new Confirmation.Action(
                                        "prune repository "
                                                + repository
                                                + (ids.isEmpty()
                                                        ? ""
                                                        : ", and delete the backups "
                                                                + String.join(", ", ids)),
                                        !ids.isEmpty()));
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
                    boolean isEncrypted) {
        var request =
                new Schemas.RestoreBackup(
                        repository, backup, volumes, name, suffix, pool, isEncrypted ? true : null);
        JsonNode json = connection.client().change("POST", "/v1/restores", request);
        wait.forFills(
                connection, json, () -> List.of(ClusterClient.convert(json, Schemas.Fill[].class)));
    }
}
