package io.ashlar.cli.commands;

import io.ashlar.api.Api;
import io.ashlar.api.Schemas;
import io.ashlar.cli.client.Action;
import io.ashlar.cli.client.ClusterClient;
import io.ashlar.cli.client.ConfirmingConnection;
import io.ashlar.cli.client.Connection;
import io.ashlar.cli.client.StaleViewOption;
import io.ashlar.cli.common.CliException;
import io.ashlar.cli.setup.RecoveryStartCommand;
import io.ashlar.common.Reason;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import tools.jackson.databind.JsonNode;

/** {@code ashlar recovery}. */
@Command(
        name = "recovery",
        description = "Back up the control state, and recover from a lost majority of the voters.",
        subcommands = RecoveryStartCommand.class,
        addMethodSubcommands = false)
public final class RecoveryCommand {

    @Command(
            name = "backup",
            description = {
                "Export the control state: volumes, snapshots, hosts and placement, but no data.",
                "Nodes also keep state exports on every data disk. The file has the hosts' secrets, encrypted if there is a cluster key, so only its owner can read it."
            })
    void backup(
            @Mixin Connection connection,
            @Parameters(paramLabel = "FILE", description = "The file to write.") Path file) {

        if (Files.exists(file) && !Files.isRegularFile(file)) {
            throw CliException.failed(file + " is not a regular file; name another");
        }
        JsonNode json;
        try {
            json = StateDownload.write(connection.client(), file);
        } catch (IOException e) {
            throw CliException.failed(
                    file + " cannot be written (" + Reason.of(e) + "); name another file");
        }
        var backup = ClusterClient.convert(json, Schemas.Backup.class);
        if (!backup.current()) {
            connection.warn("the node has no contact with a leader, so this state may be old");
        }
        connection.print(
                json,
                () -> "wrote " + file + ": the control state at index " + backup.index() + "\n");
    }

    @Command(name = "show", description = "Show the last recovery, and the volumes that it holds.")
    void show(@Mixin Connection connection) {
        connection.print(Api.showRecovery(), RecoveryCommand::text);
    }

    @Command(
            name = "release",
            description = {
                "Let hosts use volumes that a recovery holds.",
                "'ashlar recovery show' says what may be wrong with each. To check one first, take a snapshot of it, and export or clone that."
            })
    void release(
            @Mixin Connection connection,
            @Parameters(paramLabel = "VOLUME", arity = "0..*", description = "The volumes' names.")
                    @Nullable List<String> volumes,
            @Option(names = "--all", description = "Release all held volumes.") boolean all,
            @Mixin StaleViewOption staleViews) {
        if (all == (volumes != null)) {
            throw connection.usage("name the volumes, or give --all");
        }
        connection.print(
                staleViews.applyTo(Api.releaseVolumes(new Schemas.ReleaseVolumes(volumes, all))),
                RecoveryCommand::text);
    }

    @Command(
            name = "finish",
            description = {
                "End a recovery, once no volume is held.",
                "Until then no space is freed, the trash is kept, and snapshot schedules pause. Afterwards, chunks that belong to no volume or snapshot are deleted."
            })
    void finish(@Mixin ConfirmingConnection connection) {
        connection.change(
                Action.deleting("delete all chunks that belong to no volume or snapshot"),
                Api.finishRecovery(),
                RecoveryCommand::text);
    }

    private static String text(Schemas.RecoveryStatus status) {
        if (status.recovered() == null && !status.open()) {
            return "the cluster has never been recovered\n";
        }
        StringBuilder text =
                new StringBuilder(
                        status.recovered() == null
                                ? ""
                                : "recovered %s, from the state of %s\n"
                                        .formatted(status.recovered(), status.stateSaved()));
        for (Schemas.HeldVolume held : status.held()) {
            text.append("volume ").append(held.volume()).append(" is held:\n");
            held.reasons()
                    .forEach(reason -> text.append("  - ").append(reason.message()).append('\n'));
        }
        if (!status.open()) {
            return text + "the recovery is finished\n";
        }
        return text
                + (status.held().isEmpty()
                        ? "no volume is held; 'ashlar recovery finish' lets the cluster free space again\n"
                        : "'ashlar recovery release' lets hosts use a volume\n");
    }
}
