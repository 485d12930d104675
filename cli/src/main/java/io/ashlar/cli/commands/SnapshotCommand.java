package io.ashlar.cli.commands;

import io.ashlar.api.Api;
import io.ashlar.api.Schemas;
import io.ashlar.cli.client.Action;
import io.ashlar.cli.client.ConfirmingConnection;
import io.ashlar.cli.client.Connection;
import io.ashlar.cli.client.ReducingConnection;
import io.ashlar.cli.client.RetryingClient;
import io.ashlar.cli.client.SnapshotName;
import io.ashlar.cli.client.StaleViewOption;
import io.ashlar.cli.space.SpaceSum;
import io.ashlar.cli.space.UsageFigures;
import io.ashlar.cli.text.ExtentText;
import io.ashlar.cli.text.VolumeText;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import tools.jackson.databind.node.ObjectNode;

/** {@code ashlar snapshot}. */
@Command(
        name = "snapshot",
        subcommands = ScheduleCommand.class,
        description = {
            "Take point-in-time snapshots of volumes, and roll back to them.",
            "A snapshot uses no space until hosts overwrite its data."
        },
        addMethodSubcommands = false)
public final class SnapshotCommand {
    private static final String LABEL = "VOLUME@SNAPSHOT";

    @Command(
            name = "create",
            description = {
                "Take a snapshot of a volume, or of several at the same point in time.",
                "Hosts keep running. The snapshot is crash-consistent, as after a power failure;"
                        + " freeze the file systems (fsfreeze) for stronger consistency."
            })
    void create(
            @Mixin Connection connection,
            @Parameters(
                            index = "0",
                            paramLabel = "VOLUME",
                            split = ",",
                            arity = "1",
                            description = "The volumes, separated by commas.")
                    List<String> volumes,
            @Parameters(index = "1", paramLabel = "NAME", description = "The snapshot's name.")
                    String name,
            @Mixin LabelOptions labels) {
        connection.print(
                Api.createSnapshot(
                        new Schemas.CreateSnapshot(
                                volumes, name, labels.labels(connection), labels.existOk())),
                "snapshot " + name + " of " + String.join(", ", volumes) + " taken\n");
    }

    @Command(
            name = "list",
            description = {
                "List the snapshots of all volumes, or of one.",
                "OWN is the space freed by deleting that snapshot alone. Deleting several also frees the data shared only among them."
            })
    void list(
            @Mixin Connection connection,
            @Parameters(
                            paramLabel = "VOLUME",
                            arity = "0..1",
                            description = "List only this volume's snapshots.")
                    @Nullable String volume,
            @Option(
                            names = "--label",
                            paramLabel = "KEY[=VALUE]",
                            split = ",",
                            description = "List only snapshots that have all of these labels.")
                    @Nullable List<String> labels,
            @Option(
                            names = "--id",
                            paramLabel = "UUID",
                            description = "List only the snapshot with this id.")
                    @Nullable UUID id,
            @Option(
                            names = "--sort",
                            paramLabel = "COLUMN",
                            description =
                                    "Sort by 'taken' (creation time) or 'own' (unique space, largest first).")
                    UsageFigures.@Nullable SnapshotOrder order) {
        var figures = new UsageFigures(connection, volume, true);
        var reply =
                connection.send(
                        Api.listSnapshots(
                                volume,
                                LabelOptions.filter(labels),
                                null,
                                Objects.toString(id, null)));
        figures.addToSnapshots(reply.json());
        if (order != null) {
            UsageFigures.sort(reply.json(), order.comparator());
        }
        connection.print(reply, VolumeText::snapshots);
    }

    @Command(name = "show", description = "Show one snapshot, and what deleting it frees.")
    void show(
            @Mixin Connection connection,
            @Parameters(paramLabel = LABEL, description = "The snapshot.") SnapshotName which,
            @Option(
                            names = "--space",
                            description =
                                    "Scan the index for its unique space, however long that takes.")
                    boolean space) {
        var reply = connection.send(which.show());
        if (!space) {
            new UsageFigures(connection, which.volume(), true).addToSnapshots(reply.json());
        }
        if (reply.json() instanceof ObjectNode snapshot) {
            UsageFigures.scanUnlessExact(
                    snapshot,
                    UsageFigures.OWN,
                    () ->
                            SpaceSum.of(
                                    connection.client(),
                                    at -> Api.showOwnSpace(which.volume(), which.name(), at),
                                    space));
        }
        connection.print(reply, snapshot -> VolumeText.snapshots(List.of(snapshot)));
    }

    @Command(
            name = "diff",
            description = {
                "List the extents of a volume that changed between two snapshots.",
                "No data is read: every extent that was written or discarded is listed,"
                        + " regardless of its contents, and no change is missed."
            })
    void diff(
            @Mixin Connection connection,
            @Parameters(paramLabel = "VOLUME", description = "The volume.") String volume,
            @Option(
                            names = "--from",
                            paramLabel = "SNAPSHOT",
                            description =
                                    "The older snapshot, or VOLUME@SNAPSHOT of a volume that was"
                                            + " cloned. Default: none, which lists all allocated"
                                            + " extents.")
                    @Nullable String from,
            @Option(
                            names = "--to",
                            paramLabel = "SNAPSHOT",
                            required = true,
                            description = "The newer snapshot.")
                    String to) {
        var client = new RetryingClient(connection.client());
        ExtentText.print(
                connection,
                new SnapshotName(volume, to)
                        .extents(client, from, 0)
                        .flatMap(page -> page.extents().stream())
                        .iterator());
    }

    @Command(name = "rename", description = "Rename a snapshot.")
    void rename(
            @Mixin Connection connection,
            @Parameters(paramLabel = LABEL, description = "The snapshot.") SnapshotName which,
            @Parameters(paramLabel = "NEW", description = "Its new name.") String name) {
        change(connection, which, new Schemas.ChangeSnapshot(name, null), "is called " + name);
    }

    @Command(name = "label", description = "Set and remove labels of a snapshot.")
    void label(
            @Mixin Connection connection,
            @Parameters(index = "0", paramLabel = LABEL, description = "The snapshot.")
                    SnapshotName which,
            @Parameters(
                            index = "1..*",
                            paramLabel = "KEY=VALUE",
                            arity = "0..*",
                            description = "Labels to set.")
                    @Nullable List<String> labels,
            @Option(names = "--remove", paramLabel = "KEY", description = "Label to remove.")
                    @Nullable List<String> removed) {
        var request = new Schemas.LabelVolume(LabelOptions.changes(connection, labels, removed));
        connection.print(
                Api.labelSnapshot(which.volume(), which.name(), request),
                snapshot ->
                        "snapshot "
                                + which
                                + " has the labels "
                                + VolumeText.labels(snapshot.labels())
                                + "\n");
    }

    @Command(name = "protect", description = "Protect a snapshot from deletion.")
    void protect(
            @Mixin Connection connection,
            @Parameters(paramLabel = LABEL, description = "The snapshot.") SnapshotName which) {
        change(connection, which, new Schemas.ChangeSnapshot(null, true), "is protected");
    }

    @Command(
            name = "lock",
            description = {
                "Lock a snapshot until a date; no token can delete it before then.",
                "A lock can only be extended."
            })
    void lock(
            @Mixin Connection connection,
            @Parameters(paramLabel = LABEL, description = "The snapshot.") SnapshotName which,
            @Option(
                            names = "--for",
                            paramLabel = "TIME",
                            description = "From now, for example 14d.")
                    @Nullable String span,
            @Option(
                            names = "--until",
                            paramLabel = "DATE",
                            description =
                                    "Or a date in UTC, such as 2027-01-31 or 2027-01-31T12:00:00Z.")
                    @Nullable String until) {
        if ((span == null) == (until == null)) {
            throw connection.usage("give either --for or --until");
        }
        String end = until == null || until.contains("T") ? until : until + "T23:59:59Z";
        connection.print(
                Api.lockSnapshot(
                        which.volume(),
                        which.name(),
                        new Schemas.LockSnapshot(connection.optionalSeconds(span), end)),
                snapshot ->
                        "snapshot " + which + " is locked until " + snapshot.lockedUntil() + "\n");
    }

    @Command(name = "unprotect", description = "Allow a snapshot to be deleted again.")
    void unprotect(
            @Mixin ReducingConnection connection,
            @Parameters(paramLabel = LABEL, description = "The snapshot.") SnapshotName which) {
        change(connection, which, new Schemas.ChangeSnapshot(null, false), "can be deleted");
    }

    private static void change(
            Connection connection, SnapshotName which, Schemas.ChangeSnapshot body, String done) {
        connection.print(
                Api.changeSnapshot(which.volume(), which.name(), body),
                "snapshot " + which + " " + done + "\n");
    }

    @Command(
            name = "delete",
            description = {
                "Delete a snapshot; its unique space is reclaimed in the background.",
                "A protected snapshot cannot be deleted; one that has clones needs --defer."
            })
    void delete(
            @Mixin ConfirmingConnection connection,
            @Parameters(paramLabel = LABEL, description = "The snapshot.") SnapshotName which,
            @Option(
                            names = "--defer",
                            description =
                                    "Delete it even if it has clones; they keep the data that they share with it.")
                    boolean defer) {
        connection.change(
                Action.deleting("delete snapshot " + which + " permanently"),
                Api.deleteSnapshot(which.volume(), which.name(), defer),
                "snapshot " + which + " deleted\n");
    }

    @Command(
            name = "rollback",
            description = {
                "Roll a volume back to a snapshot. Its current contents are kept in a new"
                        + " snapshot.",
                "It is refused while a host that has used the volume is connected, or has lost its session."
            })
    void rollback(
            @Mixin ConfirmingConnection connection,
            @Parameters(paramLabel = LABEL, description = "The snapshot to roll back to.")
                    SnapshotName which,
            @Option(
                            names = "--keep",
                            paramLabel = "NAME",
                            description =
                                    "Name of the snapshot that keeps the current contents;"
                                            + " default: generated from the time.")
                    @Nullable String keep,
            @Option(
                            names = "--discard",
                            description = "Discard the current contents instead of keeping them.")
                    boolean discard,
            @Mixin StaleViewOption staleViews) {
        connection.change(
                Action.deleting(
                        "roll volume "
                                + which.volume()
                                + " back to snapshot "
                                + which.name()
                                + (discard ? " and discard its contents" : "")),
                staleViews.applyTo(
                        Api.rollBack(
                                which.volume(),
                                which.name(),
                                new Schemas.RollBack(keep, discard ? true : null))),
                snapshot ->
                        "volume "
                                + which.volume()
                                + " is rolled back to snapshot "
                                + which.name()
                                + (discard
                                        ? "\n"
                                        : "; snapshot "
                                                + snapshot.name()
                                                + " keeps its previous contents\n"));
    }
}
