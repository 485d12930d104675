package io.ashlar.cli.commands;

import io.ashlar.api.Api;
import io.ashlar.api.Call;
import io.ashlar.api.Schemas;
import io.ashlar.cli.backup.LiveImportCommand;
import io.ashlar.cli.client.Action;
import io.ashlar.cli.client.ConfirmingConnection;
import io.ashlar.cli.client.Connection;
import io.ashlar.cli.client.ReducingConnection;
import io.ashlar.cli.client.Reply;
import io.ashlar.cli.client.StaleViewOption;
import io.ashlar.cli.export.ExportCommand;
import io.ashlar.cli.libvirt.LibvirtOptions;
import io.ashlar.cli.space.SpaceSum;
import io.ashlar.cli.space.UsageFigures;
import io.ashlar.cli.text.FenceText;
import io.ashlar.cli.text.StatusText;
import io.ashlar.cli.text.VolumeText;
import io.ashlar.cli.transfer.ImportCommand;
import io.ashlar.common.ByteSize;
import java.util.List;
import java.util.Map;
import java.util.function.BiFunction;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** {@code ashlar volume}. */
@Command(
        name = "volume",
        description = "Create, clone, list, show, label, resize, delete, restore and map volumes.",
        subcommands = {
            CloneCommand.class,
            RewindCommand.class,
            ExportCommand.class,
            ImportCommand.class,
            LiveImportCommand.class
        },
        addMethodSubcommands = false)
public final class VolumeCommand {

    @Command(name = "create", description = "Create a volume.")
    void create(
            @Mixin Connection connection,
            @Parameters(paramLabel = "NAME", description = "Its name.") String name,
            @Option(
                            names = {"-s", "--size"},
                            paramLabel = "SIZE",
                            required = true,
                            description = "Its size, for example 10GiB.")
                    String size,
            @Option(
                            names = "--pool",
                            paramLabel = "POOL",
                            description = "Its pool; default: default.")
                    @Nullable String pool,
            @Option(
                            names = "--block-size",
                            paramLabel = "512|4096",
                            description = "Logical block size: 512 (default) or 4096.")
                    @Nullable Integer blockSize,
            @Option(
                            names = "--chunk-size",
                            paramLabel = "BYTES",
                            description = "Unit of placement in bytes; default 4194304.")
                    @Nullable Integer chunkSize,
            @Option(names = "--any-host", description = "Map it to every host.") boolean anyHost,
            @Option(
                            names = "--lun",
                            paramLabel = "LUN",
                            description =
                                    "With --any-host: its LUN; default: the lowest free one for which no host may have a stale device.")
                    @Nullable Integer lun,
            @Option(
                            names = "--encrypted",
                            description =
                                    "Encrypt the volume and its clones at rest; see 'ashlar key"
                                            + " create'.")
                    boolean encrypted,
            @Option(
                            names = "--durability",
                            paramLabel = "sync|replicated",
                            description =
                                    "When a write is acknowledged: sync (the default), once all"
                                            + " replicas have fsynced it; replicated, once all"
                                            + " have it in memory, to be fsynced at the host's"
                                            + " next flush.")
                    @Nullable String durability,
            @Mixin LabelOptions labels,
            @Mixin StaleViewOption staleViews) {
        if (lun != null && !anyHost) {
            throw connection.usage("--lun requires --any-host; or use 'ashlar volume map'");
        }
        var request =
                new Schemas.CreateVolume(
                        name,
                        size,
                        null,
                        pool,
                        chunkSize,
                        blockSize,
                        anyHost,
                        lun,
                        encrypted ? true : null,
                        durability,
                        labels.labels(connection),
                        labels.existOk());
        print(
                connection,
                connection.send(staleViews.applyTo(Api.createVolume(request))),
                made -> "volume " + name + " created" + seenBy(made));
    }

    /** Prints a volume that was made or replaced, and then what has not carried over. */
    private static void print(
            Connection connection,
            Reply<Schemas.Volume> reply,
            Function<Schemas.Volume, String> forPeople) {
        connection.print(reply, forPeople);
        connection.warn(reply.value().notes());
    }

    /** The LUN of a new volume, or how to map it. */
    static String seenBy(Schemas.Volume made) {
        Integer lun = made.anyHostLun();
        return lun == null
                ? "; 'ashlar volume map' maps it to hosts\n"
                : "; any host sees it as LUN " + lun + "\n";
    }

    @Command(
            name = "flatten",
            description = {
                "Copy the data that a clone shares with a snapshot, to make it independent.",
                "A job fills the clone from its source while hosts keep running. The clone's existing snapshots still depend on the source.",
                "To delete the source, no flatten is needed: use 'ashlar volume delete --defer'."
            })
    void flatten(
            @Mixin Connection connection,
            @Parameters(paramLabel = "NAME", description = "The volume.") String name) {
        JobCommand.start(connection, flattened(name));
    }

    static Schemas.StartJob flattened(String name) {
        return new Schemas.StartJob("FLATTEN", null, name, null, null);
    }

    @Command(
            name = "list",
            description = {
                "List the volumes, and the space that they use.",
                "DATA is what a volume stores, and SNAPSHOTS what its snapshots add; both count one replica."
            })
    void list(
            @Mixin Connection connection,
            @Option(
                            names = "--label",
                            paramLabel = "KEY[=VALUE]",
                            split = ",",
                            description =
                                    "List only volumes with this label; if repeated, with all of"
                                            + " them.")
                    @Nullable List<String> labels,
            @Option(
                            names = "--sort",
                            paramLabel = "COLUMN",
                            description =
                                    "Order by name, size, data, snapshots, or their total; the largest first.")
                    UsageFigures.@Nullable VolumeOrder order) {
        printWithUsage(
                connection,
                Api.listVolumes(LabelOptions.filter(labels)),
                order,
                StatusText::volumes);
    }

    private static <T> void printWithUsage(
            Connection connection,
            Call<T> list,
            UsageFigures.@Nullable VolumeOrder order,
            BiFunction<T, Map<Long, Schemas.VolumeUsage>, String> forPeople) {
        var figures = new UsageFigures(connection, null, false);
        Reply<T> reply = connection.send(list);
        Map<Long, Schemas.VolumeUsage> usage = figures.addToVolumes(reply.json());
        if (order != null) {
            UsageFigures.sort(reply.json(), order.comparator());
        }
        connection.print(reply, volumes -> forPeople.apply(volumes, usage));
    }

    @Command(
            name = "show",
            description = {
                "Show one volume, its placement on the nodes, and how to attach it with libvirt.",
                "The data that a clone shares with its source is counted by an index scan, and shown only if the scan is quick; --space waits for it."
            })
    void show(
            @Mixin Connection connection,
            @Parameters(paramLabel = "NAME", description = "Its name.") String name,
            @Option(
                            names = "--space",
                            description =
                                    "Scan the index for its used space, however long that takes.")
                    boolean space,
            @Mixin LibvirtOptions libvirt) {
        var reply = connection.send(Api.showVolume(name));
        if (reply.json() instanceof ObjectNode volume && (space || !libvirt.isRecipeOnly())) {
            new UsageFigures(connection, name, false).addToVolumes(volume);
            if (space) {
                volume.remove("usedBytes");
            }
            UsageFigures.scanUnlessExact(
                    volume,
                    "usedBytes",
                    () ->
                            SpaceSum.of(
                                    connection.client(), at -> Api.showUsedSpace(name, at), space));
        }
        libvirt.print(connection, reply);
    }

    @Command(
            name = "set",
            description = {
                "Raise a volume's durability online, so that it acknowledges only writes that are"
                        + " on stable storage.",
                "When the command ends, earlier writes are on stable storage too. This cannot be"
                        + " undone: hosts would not know that they must flush."
            })
    void set(
            @Mixin Connection connection,
            @Parameters(paramLabel = "NAME", description = "The volume.") String name,
            @Option(
                            names = "--durability",
                            paramLabel = "sync",
                            required = true,
                            description = "The new durability.")
                    String durability) {
        connection.print(
                Api.setVolume(name, new Schemas.VolumeSettings(durability)),
                "volume " + name + " has durability " + durability + "\n");
    }

    @Command(
            name = "resize",
            description = {
                "Grow a volume without interrupting I/O, or shrink it with --shrink.",
                "Hosts are notified, and see the new size when they rescan their paths. A volume"
                        + " that has data beyond the new end is left unchanged."
            })
    void resize(
            @Mixin ConfirmingConnection connection,
            @Parameters(paramLabel = "NAME", description = "The volume.") String name,
            @Option(
                            names = {"-s", "--size"},
                            paramLabel = "SIZE",
                            required = true,
                            description = "Its new size, for example 20GiB.")
                    String size,
            @Option(
                            names = "--shrink",
                            description =
                                    "Allow a smaller size. Shrink the file system and partitions, and"
                                            + " detach the volume first.")
                    boolean shrink,
            @Option(
                            names = "--discard-data",
                            description =
                                    "With --shrink: do not check for data beyond the new end; it"
                                            + " is lost, except in snapshots.")
                    boolean discardData,
            @Mixin StaleViewOption staleViews) {
        if (discardData && !shrink) {
            throw connection.usage("--discard-data requires --shrink");
        }
        var request =
                new Schemas.ResizeVolume(
                        size, null, shrink ? true : null, discardData ? true : null);
        String what =
                "give volume "
                        + name
                        + " "
                        + size
                        + (discardData ? ", and discard its data beyond that size" : "");
        connection.change(
                Action.of(what).deletingIf(discardData).askingIf(shrink),
                staleViews.applyTo(Api.resizeVolume(name, request)),
                volume -> resized(name, volume.bytes()));
    }

    private static String resized(String name, long bytes) {
        return "volume %s has %s (%s bytes)%n".formatted(name, ByteSize.format(bytes), bytes);
    }

    @Command(
            name = "qos",
            description = {
                "Set a volume's QoS limits; they replace the previous limits immediately.",
                "Commands beyond the limits are delayed. 'ashlar volume show' shows the limits."
            })
    void qos(
            @Mixin Connection connection,
            @Parameters(paramLabel = "NAME", description = "The volume.") String name,
            @Mixin QosOptions limits) {
        limits.change(
                connection,
                "volume " + name,
                Api.freeVolume(name),
                qos -> Api.limitVolume(name, qos));
    }

    @Command(
            name = "priority",
            description = {
                "Set a volume's weight and reserved rate; an omitted value is reset to its default.",
                "They apply while the pool's latency is above its target. A pool without a target gets one; see 'ashlar pool latency'."
            })
    void priority(
            @Mixin Connection connection,
            @Parameters(paramLabel = "NAME", description = "The volume.") String name,
            @Option(
                            names = "--weight",
                            paramLabel = "N",
                            description = "From 1 to 1000; default 100.")
                    @Nullable Integer weight,
            @Option(
                            names = "--reserved-iops",
                            paramLabel = "N",
                            description =
                                    "Commands per second that are never throttled for other volumes; each 32 KiB counts as one.")
                    @Nullable Long reservedIops) {
        if (weight == null && reservedIops == null) {
            throw connection.usage(
                    "give --weight, --reserved-iops or both; --weight 100 alone is the default");
        }
        connection.print(
                Api.prioritizeVolume(name, new Schemas.Priority(weight, reservedIops)),
                priority -> "volume " + name + " has " + VolumeText.priority(priority) + "\n");
    }

    @Command(
            name = "delete",
            description = {
                "Delete a volume: it is unmapped from all hosts, and its data is deleted after"
                        + " the retention time.",
                "Until then it is in the trash, and 'ashlar volume restore' restores it; 'ashlar"
                        + " cluster show' shows the retention time."
            })
    void delete(
            @Mixin ConfirmingConnection connection,
            @Parameters(paramLabel = "NAME", description = "Its name.") String name,
            @Option(names = "--now", description = "Delete its data immediately and permanently.")
                    boolean now,
            @Option(
                            names = "--if-unmapped",
                            description = "Refuse if the volume is mapped to any host.")
                    boolean ifUnmapped,
            @Option(
                            names = "--defer",
                            description =
                                    "Delete it permanently even if it has snapshots or clones; they stay usable.")
                    boolean defer,
            @Mixin StaleViewOption staleViews) {
        boolean isFinal =
                now || defer || (connection.confirmation().showsAction() && !hasTrash(connection));
        connection.change(
                Action.deleting(
                        "delete volume "
                                + name
                                + (isFinal ? " with all its contents, permanently" : "")
                                + (connection.confirmation().showsAction()
                                        ? seenBy(connection, name)
                                        : "")),
                staleViews.applyTo(Api.deleteVolume(name, now, defer, ifUnmapped)),
                "volume " + name + " deleted\n");
    }

    /** Names the hosts that lose the volume. */
    private static String seenBy(Connection connection, String name) {
        return VolumeText.seenBy(connection.call(Api.showVolume(name)));
    }

    private static boolean hasTrash(Connection connection) {
        Long seconds = connection.call(Api.showSettings()).trashSeconds();
        return seconds == null || seconds > 0;
    }

    @Command(name = "trash", description = "List the deleted volumes that can be restored.")
    void trash(
            @Mixin Connection connection,
            @Option(
                            names = "--deferred",
                            description =
                                    "List instead the deleted volumes that snapshots or clones still need.")
                    boolean deferred,
            @Option(
                            names = "--sort",
                            paramLabel = "COLUMN",
                            description =
                                    "Order by name, size, data, snapshots, or their total; the largest first.")
                    UsageFigures.@Nullable VolumeOrder order) {
        if (deferred) {
            printWithUsage(connection, Api.listDeletedVolumes(), order, VolumeText::deleted);
            return;
        }
        printWithUsage(connection, Api.listTrash(), order, VolumeText::trash);
    }

    @Command(
            name = "restore",
            description = {
                "Restore a deleted volume from the trash.",
                "Its mappings are restored where the LUN is still free; a warning explains each that is not."
            })
    void restore(
            @Mixin Connection connection,
            @Parameters(paramLabel = "VOLUME", description = "Its name or id.") String volume,
            @Option(
                            names = "--as",
                            paramLabel = "NAME",
                            description = "A new name, if its own is taken.")
                    @Nullable String name,
            @Mixin StaleViewOption staleViews) {
        print(
                connection,
                connection.send(
                        staleViews.applyTo(
                                Api.restoreVolume(volume, new Schemas.RestoreVolume(name)))),
                restored -> {
                    String seenBy = VolumeText.seenBy(restored);
                    return "volume "
                            + restored.name()
                            + " is back"
                            + (seenBy.isEmpty() ? "; 'ashlar volume map' maps it to hosts" : seenBy)
                            + "\n";
                });
    }

    @Command(
            name = "purge",
            description = "Permanently delete a volume in the trash, before it expires.")
    void purge(
            @Mixin ConfirmingConnection connection,
            @Parameters(paramLabel = "VOLUME", description = "Its name or id.") String volume) {
        connection.change(
                Action.deleting("delete the contents of volume " + volume + " permanently"),
                Api.purgeVolume(volume),
                "volume " + volume + " is deleted permanently\n");
    }

    @Command(name = "rename", description = "Rename a volume; hosts are not affected.")
    void rename(
            @Mixin ReducingConnection connection,
            @Parameters(paramLabel = "NAME", description = "Its current name.") String name,
            @Parameters(paramLabel = "NEW", description = "Its new name.") String wanted) {
        print(
                connection,
                connection.send(Api.renameVolume(name, new Schemas.RenameVolume(wanted))),
                _ -> "volume " + name + " is called " + wanted + "\n");
    }

    @Command(
            name = "label",
            description =
                    "Set and remove labels of a volume; 'volume list --label' filters by them.")
    void label(
            @Mixin ReducingConnection connection,
            @Parameters(index = "0", paramLabel = "NAME", description = "The volume.") String name,
            @Parameters(
                            index = "1..*",
                            paramLabel = "KEY=VALUE",
                            arity = "0..*",
                            description = "Labels to set.")
                    @Nullable List<String> labels,
            @Option(names = "--remove", paramLabel = "KEY", description = "Label to remove.")
                    @Nullable List<String> removed) {
        var changes = LabelOptions.changes(connection, labels, removed);
        connection.print(
                Api.labelVolume(name, new Schemas.LabelVolume(changes)),
                volume ->
                        "volume "
                                + name
                                + " has the labels "
                                + VolumeText.labels(volume.labels())
                                + "\n");
    }

    @Command(
            name = "clear-reservations",
            description = {
                "Remove all registrations and the reservation of a volume, regardless of the"
                        + " holder.",
                "Use this for hosts that are permanently gone: others can write immediately."
            })
    void clearReservations(
            @Mixin ConfirmingConnection connection,
            @Parameters(paramLabel = "NAME", description = "The volume.") String name) {
        connection.change(
                Action.of("let others write to volume " + name + ", regardless of its reservation"),
                Api.clearReservations(name),
                "volume " + name + " has no reservation\n");
    }

    @Command(
            name = "clear-protection",
            description = {
                "Clear write protection (SWP) that a host has set on a volume.",
                "Use this if that host is gone, or no longer knows that it set the protection."
            })
    void clearProtection(
            @Mixin ConfirmingConnection connection,
            @Parameters(paramLabel = "NAME", description = "The volume.") String name) {
        connection.change(
                Action.of(
                        "let hosts write to volume "
                                + name
                                + ", although a host has write-protected it"),
                Api.clearWriteProtection(name),
                "hosts can write to volume " + name + "\n");
    }

    @Command(
            name = "move",
            description = {
                "Move the ownership of a volume to another node.",
                "Hosts see no errors: commands are held until the new owner serves I/O."
            })
    void move(
            @Mixin Connection connection,
            @Parameters(paramLabel = "NAME", description = "The volume.") String name,
            @Parameters(paramLabel = "NODE", description = "The id of its new owner.") int node) {
        connection.print(
                Api.moveVolume(name, new Schemas.MoveVolume(node)),
                moved ->
                        "volume %s moved from node %s to node %s, access epoch %s%n"
                                .formatted(name, moved.from(), moved.to(), moved.accessEpoch()));
    }

    @Command(
            name = "move-pool",
            description = {
                "Move a volume with its data and snapshots to another pool.",
                "Hosts keep running; their I/O is held briefly at the cutover. 'ashlar job'"
                        + " shows, pauses and cancels the move."
            })
    void movePool(
            @Mixin ReducingConnection connection,
            @Parameters(paramLabel = "NAME", description = "The volume.") String name,
            @Parameters(paramLabel = "POOL", description = "The destination pool.") String pool) {
        JobCommand.start(connection, new Schemas.StartJob("MOVE_POOL", null, name, null, pool));
    }

    @Command(
            name = "fence-proof",
            description = {
                "Show a volume's recent fence certificates: changes of its owner and of hosts'"
                        + " paths.",
                "Nodes keep them in memory. Changes of owner are also in the nodes' logs."
            })
    void fenceProof(
            @Mixin Connection connection,
            @Parameters(paramLabel = "NAME", description = "The volume.") String name) {
        connection.print(Api.showFenceProof(name), FenceText::proof);
    }

    @Command(
            name = "map",
            description =
                    "Map a volume or a snapshot to a host, to a host group, or to every host.")
    void map(
            @Mixin ConfirmingConnection connection,
            @Parameters(
                            paramLabel = "NAME",
                            description = "The volume, or VOLUME@SNAPSHOT, which is read-only.")
                    String name,
            @Parameters(
                            paramLabel = "HOST",
                            arity = "0..1",
                            description = "The host's initiator name; or --group or --any-host.")
                    @Nullable String host,
            @Option(
                            names = "--group",
                            paramLabel = "GROUP",
                            description = "A host group instead of a host.")
                    @Nullable String group,
            @Option(
                            names = "--any-host",
                            description = "Every host, whether the cluster knows it or not.")
                    boolean anyHost,
            @Option(
                            names = "--lun",
                            paramLabel = "LUN",
                            description =
                                    "LUN; default: the lowest free one for which no host may have a stale device.")
                    @Nullable Integer lun,
            @Mixin MappingOptions options,
            @Mixin StaleViewOption staleViews) {
        var target = MappingTarget.of(connection, host, group, anyHost);
        Call<?> call = staleViews.applyTo(target.map(name, options.request(lun)));
        if (connection.proceeds(Action.of("map " + name + " to " + target).askingIf(false), call)) {
            JsonNode mapping = connection.send(call).json();
            connection.print(mapping, () -> target.sees(name, mapping) + "\n");
        }
    }

    @Command(
            name = "unmap",
            description = "Unmap a volume from a host, from a host group, or from every host.")
    void unmap(
            @Mixin ConfirmingConnection connection,
            @Parameters(paramLabel = "NAME", description = "The volume.") String name,
            @Parameters(
                            paramLabel = "HOST",
                            arity = "0..1",
                            description = "The host's initiator name; or --group or --any-host.")
                    @Nullable String host,
            @Option(
                            names = "--group",
                            paramLabel = "GROUP",
                            description = "A host group instead of a host.")
                    @Nullable String group,
            @Option(
                            names = "--any-host",
                            description = "Every host, if the volume is mapped to every host.")
                    boolean anyHost,
            @Mixin StaleViewOption staleViews) {
        var target = MappingTarget.of(connection, host, group, anyHost);
        connection.change(
                Action.of("take volume " + name + " away from " + target),
                staleViews.applyTo(target.unmap(name)),
                target + (group != null ? " do" : " does") + " not see " + name + " any more\n");
    }
}
