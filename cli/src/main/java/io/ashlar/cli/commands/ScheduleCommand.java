package io.ashlar.cli.commands;

import io.ashlar.api.Api;
import io.ashlar.api.Schemas;
import io.ashlar.cli.client.Action;
import io.ashlar.cli.client.ConfirmingConnection;
import io.ashlar.cli.client.Connection;
import io.ashlar.cli.common.VolumeListOptions;
import io.ashlar.cli.text.VolumeText;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code ashlar snapshot schedule}. */
@Command(
        name = "schedule",
        description = {
            "Take snapshots automatically, and delete old ones.",
            "A volume can be in several schedules, for example an hourly and a daily one. Rename"
                    + " or protect a snapshot to keep it longer."
        },
        addMethodSubcommands = false)
final class ScheduleCommand {

    @Command(
            name = "set",
            description = {
                "Create or change a schedule. Its snapshots are named NAME-yyyymmdd-hhmm, in UTC.",
                "A list of volumes replaces the present one, and needs --every and --keep. Without it, what is not given stays as it is.",
                "Asks for confirmation if this removes volumes, or takes, keeps or locks less."
            })
    void set(
            @Mixin ConfirmingConnection connection,
            @Mixin VolumeListOptions changes,
            @Parameters(index = "0", paramLabel = "NAME", description = "The schedule.")
                    String name,
            @Parameters(
                            index = "1",
                            paramLabel = "VOLUME",
                            split = ",",
                            arity = "0..1",
                            description =
                                    "All of its volumes, separated by commas; they are captured at the"
                                            + " same point in time.")
                    @Nullable List<String> volumes,
            @Option(
                            names = "--every",
                            paramLabel = "TIME",
                            description = "How often, for example 15min, 1h, 1d or 7d.")
                    @Nullable String every,
            @Option(
                            names = "--at",
                            paramLabel = "TIME",
                            description =
                                    "Offset from the full hour, or from midnight UTC, for example"
                                            + " 30min or 02:00; default: none.")
                    @Nullable String at,
            @Option(
                            names = "--keep",
                            paramLabel = "N",
                            description = "How many of its snapshots each volume keeps.")
                    @Nullable Integer keep,
            @Option(
                            names = "--lock",
                            paramLabel = "TIME",
                            description =
                                    "Lock each snapshot for this long, for example 14d; 0 for no lock. Default: as before.")
                    @Nullable String lock,
            @Option(
                            names = "--label",
                            paramLabel = "KEY[=VALUE]",
                            split = ",",
                            description =
                                    "Also snapshot every volume that has all of these labels, now or later; '' for none.")
                    @Nullable List<String> labels,
            @Option(
                            names = "--project",
                            paramLabel = "NAME",
                            description =
                                    "Also snapshot every volume of this project, or with --label those that match both; '' for none. Name such a schedule PROJECT:NAME.")
                    @Nullable String project) {
        Schemas.SetSchedule wanted =
                new Schemas.SetSchedule(
                        VolumeListOptions.withoutEmpty(volumes),
                        connection.optionalSeconds(every),
                        connection.offsetSeconds(at),
                        keep,
                        connection.optionalSeconds(lock),
                        changes.added(),
                        changes.removed(),
                        VolumeListOptions.withoutEmpty(labels),
                        project);
        connection.change(
                Action.of("set schedule " + name).askingIf(false),
                Api.setSchedule(name, wanted).checkingProtection(),
                set ->
                        "schedule "
                                + name
                                + " takes its next snapshot at "
                                + set.next()
                                + selected(set)
                                + "\n");
    }

    private static String selected(Schemas.Schedule schedule) {
        List<String> selected = schedule.selectedVolumes();
        return selected == null ? "" : "; volumes that it selects now: " + selected.size();
    }

    @Command(name = "list", description = "List the schedules, and when each is next due.")
    void list(@Mixin Connection connection) {
        connection.print(Api.listSchedules(), VolumeText::schedules);
    }

    @Command(name = "delete", description = "Delete a schedule; its snapshots are kept.")
    void delete(
            @Mixin ConfirmingConnection connection,
            @Parameters(paramLabel = "NAME", description = "The schedule.") String name) {
        connection.change(
                Action.of("delete schedule " + name).askingIf(false),
                Api.deleteSchedule(name).checkingProtection(),
                "schedule " + name + " deleted; its snapshots stay\n");
    }
}
