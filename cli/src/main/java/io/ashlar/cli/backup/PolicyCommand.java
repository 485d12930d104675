package io.ashlar.cli.backup;

import io.ashlar.api.Api;
import io.ashlar.api.Schemas;
import io.ashlar.cli.client.Action;
import io.ashlar.cli.client.ConfirmingConnection;
import io.ashlar.cli.client.Connection;
import io.ashlar.cli.common.VolumeListOptions;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code ashlar backup policy}. */
@Command(
        name = "policy",
        description =
                "Define which volumes are backed up together, how often, and which backups are kept.",
        addMethodSubcommands = false)
final class PolicyCommand {

    /** The settings of a policy; one that is absent stays as it is. */
    static final class Settings {
        @Mixin VolumeListOptions changes = new VolumeListOptions();

        @Option(names = "--repository", paramLabel = "NAME", description = "Where its backups go.")
        @Nullable String repository;

        @Option(
                names = "--every",
                paramLabel = "TIME",
                description = "How often, such as 1h; 0 for on request only. Default: 1d.")
        @Nullable String every;

        @Option(
                names = "--at",
                paramLabel = "TIME",
                description =
                        "Offset from the full hour, or from midnight UTC, such as 30min or 02:00.")
        @Nullable String at;

        @Option(
                names = "--keep-last",
                paramLabel = "N",
                description = "Keep the latest N backups; default: 3.")
        @Nullable Integer last;

        @Option(
                names = "--keep-daily",
                paramLabel = "N",
                description = "Also keep the last one of N days; default: 7.")
        @Nullable Integer daily;

        @Option(
                names = "--keep-weekly",
                paramLabel = "N",
                description = "Also keep the last one of N weeks; default: 4.")
        @Nullable Integer weekly;

        @Option(
                names = "--keep-monthly",
                paramLabel = "N",
                description = "Also keep the last one of N months; default: 6.")
        @Nullable Integer monthly;

        @Option(
                names = "--rate",
                paramLabel = "SIZE",
                description =
                        "Limit uploads and verification to this much per second; default: 0, for no limit.")
        @Nullable String rate;

        @Option(
                names = "--verify-every",
                paramLabel = "TIME",
                description =
                        "How often all backups are downloaded and verified; 0 for never. Default: 30d.")
        @Nullable String verifyEvery;

        @Option(
                names = "--label",
                paramLabel = "KEY[=VALUE]",
                split = ",",
                description =
                        "Also back up every volume that has all of these labels, now or later; '' for none.")
        @Nullable List<String> labels;

        @Option(
                names = "--project",
                paramLabel = "NAME",
                description =
                        "Also back up every volume of this project, or with --label those that match both; '' for none.")
        @Nullable String project;

        @Option(
                names = "--forget-lost",
                description = "Stop reporting the backups that the repository has lost.")
        boolean forgetLost;

        Schemas.SetBackupPolicy request(Connection connection, @Nullable List<String> volumes) {
            return new Schemas.SetBackupPolicy(
                    repository,
                    VolumeListOptions.withoutEmpty(volumes),
                    connection.optionalSeconds(every),
                    connection.offsetSeconds(at),
                    last,
                    daily,
                    weekly,
                    monthly,
                    connection.bytes(rate),
                    connection.optionalSeconds(verifyEvery),
                    VolumeListOptions.withoutEmpty(labels),
                    project,
                    forgetLost ? true : null,
                    changes.added(),
                    changes.removed());
        }
    }

    @Command(
            name = "set",
            description = {
                "Create a policy and start its first backup, or change a policy.",
                "Settings that are not given stay as they are. Asks for confirmation if this removes volumes, changes the repository, or takes, keeps or verifies less."
            })
    void set(
            @Mixin ConfirmingConnection connection,
            @Mixin WaitOption wait,
            @Mixin Settings settings,
            @Parameters(index = "0", paramLabel = "NAME", description = "The policy.") String name,
            @Parameters(
                            index = "1",
                            paramLabel = "VOLUME",
                            split = ",",
                            arity = "0..1",
                            description =
                                    "All volumes that it names, separated by commas; they are captured at the same point in time. '' to use only --label and --project.")
                    @Nullable List<String> volumes) {
        Schemas.SetBackupPolicy wanted = settings.request(connection, volumes);
        var action = Action.of("set policy " + name).askingIf(false);
        var call = Api.setBackupPolicy(name, wanted).checkingProtection();
        if (!connection.proceeds(action, call)) {
            return;
        }
        var reply = connection.send(call);
        if (wait.isWanted()) {
            WaitOption.forBackup(connection, name);
        } else {
            connection.print(reply, BackupText::policy);
        }
    }

    @Command(name = "delete", description = "Delete a policy; its backups are kept.")
    void delete(
            @Mixin ConfirmingConnection connection,
            @Parameters(paramLabel = "NAME", description = "The policy.") String name) {
        connection.change(
                Action.of("delete policy " + name).askingIf(false),
                Api.deleteBackupPolicy(name).checkingProtection(),
                "policy " + name + " deleted; its backups stay in the repository\n");
    }
}
