package io.ashlar.cli.commands;

import io.ashlar.api.Api;
import io.ashlar.api.Call;
import io.ashlar.api.Schemas;
import io.ashlar.cli.client.Action;
import io.ashlar.cli.client.ConfirmingConnection;
import io.ashlar.cli.client.Connection;
import io.ashlar.cli.text.VolumeText;
import java.util.ArrayList;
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
                "Asks for confirmation if this removes volumes from the schedule, or would keep"
                        + " fewer snapshots than exist."
            })
    void set(
            @Mixin ConfirmingConnection connection,
            @Parameters(index = "0", paramLabel = "NAME", description = "The schedule.")
                    String name,
            @Parameters(
                            index = "1",
                            paramLabel = "VOLUME",
                            split = ",",
                            arity = "1",
                            description =
                                    "The volumes, separated by commas; all are captured at the"
                                            + " same point in time.")
                    List<String> volumes,
            @Option(
                            names = "--every",
                            paramLabel = "TIME",
                            required = true,
                            description = "How often, for example 15min, 1h, 1d or 7d.")
                    String every,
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
                            required = true,
                            description = "How many of its snapshots each volume keeps.")
                    int keep,
            @Option(
                            names = "--lock",
                            paramLabel = "TIME",
                            description =
                                    "Lock each snapshot for this long, for example 14d; 0 for no lock. Default: as before.")
                    @Nullable String lock) {
        Schemas.SetSchedule wanted =
                new Schemas.SetSchedule(
                        volumes,
                        connection.seconds(every),
                        connection.offsetSeconds(at),
                        keep,
                        connection.optionalSeconds(lock));
        var call = Api.setSchedule(name, wanted);
        Losses losses =
                connection.confirmation().showsAction()
                        ? Losses.of(connection, name, call)
                        : Losses.NONE;
        var action = Action.of("set schedule " + name + losses).deletingIf(losses.snapshots() > 0);
        connection.change(
                action.askingIf(!losses.equals(Losses.NONE)),
                call,
                set -> "schedule " + name + " takes its next snapshot at " + set.next() + "\n");
    }

    /**
     * What a change of a schedule drops.
     *
     * @param volumes that get no more snapshots
     * @param snapshots how many are pruned at its next run
     */
    private record Losses(List<String> volumes, int snapshots) {
        static final Losses NONE = new Losses(List.of(), 0);

        static Losses of(Connection connection, String name, Call<Schemas.Schedule> change) {
            for (Schemas.Schedule before : connection.call(Api.listSchedules())) {
                if (before.name().equals(name)) {
                    Schemas.Schedule after = connection.call(change.dryRun());
                    List<String> left = new ArrayList<>(before.volumes());
                    left.removeAll(after.volumes());
                    return new Losses(left, Math.max(0, surplus(after) - surplus(before)));
                }
            }
            return NONE;
        }

        private static int surplus(Schemas.Schedule schedule) {
            return schedule.surplus() == null ? 0 : schedule.surplus();
        }

        @Override
        public String toString() {
            return (volumes.isEmpty()
                            ? ""
                            : ", take no more snapshots of " + String.join(", ", volumes))
                    + (snapshots == 0
                            ? ""
                            : ", and delete "
                                    + snapshots
                                    + " snapshots with the next one it takes");
        }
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
                Action.of("delete schedule " + name),
                Api.deleteSchedule(name),
                "schedule " + name + " deleted; its snapshots stay\n");
    }
}
