package io.ashlar.cli.access;

import io.ashlar.api.Api;
import io.ashlar.api.Schemas;
import io.ashlar.cli.client.ClusterClient;
import io.ashlar.cli.client.Connection;
import io.ashlar.cli.client.ReducingConnection;
import io.ashlar.cli.text.Table;
import io.ashlar.common.TimeSpan;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code ashlar lock}. */
@Command(
        name = "lock",
        description = {
            "Manage the cluster lock, which stops a stolen token from destroying data.",
            "It delays changes that weaken schedules, backup policies, repositories or itself. See also 'ashlar snapshot lock'."
        },
        addMethodSubcommands = false)
public final class LockCommand {

    @Command(name = "show", description = "Show the cluster lock, and the changes that it delays.")
    void show(@Mixin Connection connection) {
        connection.print(Api.showLocks(), LockCommand::text);
    }

    @Command(
            name = "set",
            description = {
                "Turn the cluster lock on, or change it.",
                "Once it is on, a weaker setting takes effect only after the delay."
            })
    void set(
            @Mixin ReducingConnection connection,
            @Option(
                            names = "--delay",
                            paramLabel = "TIME",
                            description =
                                    "The delay of changes that weaken protection, for example 3d; 0 turns the lock off.")
                    @Nullable String delay,
            @Option(
                            names = "--trash-min",
                            paramLabel = "TIME",
                            description = "Minimum time that a deleted volume stays in the trash.")
                    @Nullable String trash,
            @Option(
                            names = "--max",
                            paramLabel = "TIME",
                            description =
                                    "Maximum lock duration for snapshots and backup repositories; initially 90d. Only root can raise it, with --local.")
                    @Nullable String max) {
        if (delay == null && trash == null && max == null) {
            throw connection.usage("give --delay, --trash-min or --max");
        }
        var request =
                new Schemas.SetLocks(
                        connection.optionalSeconds(max),
                        connection.optionalSeconds(delay),
                        connection.optionalSeconds(trash));
        connection.print(Api.setLocks(request), LockCommand::text);
    }

    @Command(name = "cancel", description = "Cancel a delayed change.")
    void cancel(
            @Mixin Connection connection,
            @Parameters(
                            paramLabel = "ID",
                            arity = "0..1",
                            description = "The id that 'ashlar lock show' lists.")
                    @Nullable Long id,
            @Option(names = "--all", description = "Cancel all of them.") boolean all) {
        if ((id == null) != all) {
            throw connection.usage("give either an id or --all");
        }
        ClusterClient client = connection.client();
        List<Long> ids =
                id != null
                        ? List.of(id)
                        : client.call(Api.showLocks()).changes().stream()
                                .map(Schemas.DelayedChange::id)
                                .toList();
        ids.forEach(each -> client.send(Api.cancelDelayedChange(each.toString())));
        show(connection);
    }

    @Command(
            name = "release",
            description = {
                "End locks early.",
                "Run it with --local as root on a majority of the servers, within an hour."
                        + " Half of the servers and a witness are enough too."
            })
    void release(
            @Mixin Connection connection,
            @Parameters(
                            paramLabel = "VOLUME",
                            arity = "0..1",
                            description = "End the locks of this volume and its snapshots.")
                    @Nullable String volume,
            @Option(names = "--all", description = "End all locks, and the cluster lock.")
                    boolean all) {
        if ((volume == null) != all) {
            throw connection.usage("give either a volume or --all");
        }
        var reply = connection.send(Api.releaseLocks(new Schemas.ReleaseLocks(volume, all)));
        String locks = all ? "all locks" : "the locks of volume " + volume;
        int missing = reply.value().missingVotes();
        String voted =
                "this server has voted to end %s; run the same command on %s more of the servers within an hour\n"
                        .formatted(locks, missing);
        connection.print(reply, _ -> missing == 0 ? locks + " have ended\n" : voted);
    }

    private static String text(Schemas.Locks locks) {
        var text =
                new StringBuilder(
                        locks.delaySeconds() == 0
                                ? "the cluster lock is off\n"
                                : "the cluster lock delays changes by "
                                        + TimeSpan.format(locks.delaySeconds())
                                        + ", and keeps deleted volumes for at least "
                                        + TimeSpan.format(locks.trashSecondsMin())
                                        + "\n");
        text.append(
                "locked snapshots: "
                        + locks.lockedSnapshots()
                        + "; the maximum lock duration is "
                        + TimeSpan.format(locks.lockSecondsMax())
                        + "\n");
        for (Schemas.ReleaseVote vote : locks.votes()) {
            text.append(
                    "node "
                            + vote.node()
                            + " has voted to release "
                            + (vote.volume() == null ? "all locks" : "volume " + vote.volume())
                            + "\n");
        }
        return text
                + Table.of(locks.changes())
                        .column("ID", Schemas.DelayedChange::id)
                        .column("DUE", Schemas.DelayedChange::due)
                        .column("CHANGE", Schemas.DelayedChange::description)
                        .asParagraph();
    }
}
