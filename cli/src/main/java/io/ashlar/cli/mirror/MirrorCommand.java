package io.ashlar.cli.mirror;

import io.ashlar.api.Api;
import io.ashlar.api.Schemas;
import io.ashlar.api.Schemas.MirrorStatus;
import io.ashlar.cli.client.Action;
import io.ashlar.cli.client.ConfirmingConnection;
import io.ashlar.cli.client.Connection;
import io.ashlar.cli.client.ReducingConnection;
import io.ashlar.cli.common.CliException;
import io.ashlar.cli.text.Words;
import java.util.Collections;
import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code ashlar mirror}. */
@Command(
        name = "mirror",
        description = "Mirror volumes to a second cluster, and fail over to it.",
        subcommands = PeerCommand.class,
        addMethodSubcommands = false)
public final class MirrorCommand {

    /** The settings of a mirror; one that is absent stays as it is. */
    static final class Settings {
        @Option(
                names = "--peer",
                paramLabel = "NAME",
                description = "The destination; default: the only peer.")
        @Nullable String peer;

        @Option(
                names = "--pool",
                paramLabel = "NAME",
                description =
                        "The pool of the copies; default: default. To change it, move the copies and run this on the destination.")
        @Nullable String pool;

        @Option(
                names = "--rpo",
                paramLabel = "TIME",
                description = "How far the copies may lag, 10s to 7d; default: 60s.")
        @Nullable String rpo;

        @Option(
                names = "--rate",
                paramLabel = "SIZE",
                description = "Limit the link to this much per second; default: 0, for no limit.")
        @Nullable String rate;

        @Option(
                names = "--snapshots",
                negatable = true,
                description =
                        "Also mirror the volumes' snapshots, and their deletion; default: no.")
        @Nullable Boolean snapshots;
    }

    @Command(
            name = "set",
            description = {
                "Create a mirror on its source, or change it.",
                "Its volumes are copied together, as of one moment. Settings that are not given stay as they are."
            })
    void set(
            @Mixin ConfirmingConnection connection,
            @Mixin Settings settings,
            @Parameters(index = "0", paramLabel = "NAME", description = "The mirror.") String name,
            @Parameters(
                            index = "1..*",
                            arity = "0..*",
                            paramLabel = "VOLUME",
                            description = "All of its volumes.")
                    @Nullable List<String> volumes) {
        var wanted =
                new Schemas.SetMirror(
                        settings.peer,
                        volumes,
                        settings.pool,
                        connection.optionalSeconds(settings.rpo),
                        connection.bytes(settings.rate),
                        null,
                        settings.snapshots);
        var action = Action.of("set mirror " + name).askingIf(false);
        connection.change(
                action, Api.setMirror(name, wanted).checkingProtection(), MirrorText::details);
    }

    @Command(name = "status", description = "List the mirrors with their lag, or show one.")
    void status(
            @Mixin Connection connection,
            @Parameters(arity = "0..1", paramLabel = "NAME", description = "The mirror.")
                    @Nullable String name) {
        if (name == null) {
            connection.print(Api.listMirrors(), MirrorText::list);
        } else {
            connection.print(Api.showMirror(name), MirrorText::details);
        }
    }

    @Command(
            name = "sync",
            description =
                    "On the source, create a recovery point now and wait until the destination has it.")
    void sync(
            @Mixin Connection connection,
            @Parameters(index = "0", paramLabel = "NAME", description = "The mirror.")
                    String name) {
        List<UUID> pending = connection.call(Api.syncMirror(name)).pendingPoints();
        var synced =
                MirrorWait.until(
                        connection,
                        name,
                        "The point is transferred when that is resolved",
                        mirror -> {
                            if (!mirror.role().equals("source")) {
                                throw CliException.failed(
                                        "this cluster is no longer the source; look at 'ashlar mirror status'");
                            }
                            return Collections.disjoint(mirror.pendingPoints(), pending);
                        });
        connection.print(synced, MirrorText::details);
    }

    @Command(name = "pause", description = "Stop transfers until 'resume'.")
    void pause(
            @Mixin ReducingConnection connection,
            @Parameters(index = "0", paramLabel = "NAME", description = "The mirror.")
                    String name) {
        setPaused(connection, name, true);
    }

    @Command(name = "resume", description = "Continue transfers where they were paused.")
    void resume(
            @Mixin Connection connection,
            @Parameters(index = "0", paramLabel = "NAME", description = "The mirror.")
                    String name) {
        setPaused(connection, name, false);
    }

    private static void setPaused(Connection connection, String name, boolean isPaused) {
        var request = new Schemas.SetMirror(null, null, null, null, null, isPaused, null);
        connection.print(Api.setMirror(name, request), MirrorText::details);
    }

    @Command(
            name = "failover",
            description = {
                "On the source, make the peer the source without losing a write.",
                "Stop the hosts' I/O first: they lose access to the volumes immediately. The mirror then runs in the other direction."
            })
    void failover(@Mixin ConfirmingConnection connection, @Mixin MirrorSelection selection) {
        selection.run(connection, name -> failOver(connection, name), PeerMirrors::failOver);
    }

    private static void failOver(ConfirmingConnection connection, String name) {
        var action =
                Action.of(
                        "take the volumes of mirror "
                                + name
                                + " from this cluster's hosts, and make the peer the source");
        if (connection.proceeds(action, Api.failOverMirror(name))) {
            connection.send(Api.failOverMirror(name));
            connection.print(
                    MirrorWait.forFailover(connection, name),
                    mirror -> MirrorText.failedOver(name, mirror));
        }
    }

    @Command(
            name = "promote",
            description = {
                "Make this cluster the source, without the peer.",
                "On a destination this needs --force, and writes after the recovery point are missing. It also undoes an unfinished failover."
            })
    void promote(
            @Mixin ConfirmingConnection connection,
            @Mixin MirrorSelection selection,
            @Option(
                            names = "--force",
                            description =
                                    "Confirm that the source is lost, or that its hosts are stopped.")
                    boolean isForced) {
        selection.run(
                connection,
                name -> promoteOne(connection, name, isForced),
                all -> all.promote(isForced));
    }

    private static void promoteOne(ConfirmingConnection connection, String name, boolean isForced) {
        MirrorStatus before = connection.call(Api.showMirror(name));
        connection.change(
                Action.of(
                        "serve the volumes of mirror "
                                + name
                                + " from this cluster"
                                + (isForced ? MirrorText.asOf(before) : "")),
                Api.promoteMirror(name, isForced),
                after -> MirrorText.promoted(before, after, isForced));
    }

    @Command(
            name = "accept",
            description = {
                "Clear the mismatch of a mirror that was promoted despite a failed verification.",
                "Check or repair the data first: it did not match the former source."
            })
    void accept(
            @Mixin Connection connection,
            @Parameters(index = "0", paramLabel = "NAME", description = "The mirror.")
                    String name) {
        connection.print(Api.acceptMirror(name), MirrorText::details);
    }

    @Command(
            name = "resync",
            description = {
                "After a split brain, replace this cluster's data by the peer's.",
                "The present contents are kept as snapshots. Only changes since the last common point are copied."
            })
    void resync(@Mixin ConfirmingConnection connection, @Mixin MirrorSelection selection) {
        selection.run(connection, name -> resyncOne(connection, name), PeerMirrors::resync);
    }

    private static void resyncOne(ConfirmingConnection connection, String name) {
        connection.change(
                Action.deleting(
                        "take the volumes of mirror "
                                + name
                                + " from this cluster's hosts, keep their contents as snapshots, and replace them by the peer's"),
                Api.resyncMirror(name),
                MirrorText.resynced(name));
    }

    @Command(
            name = "rehearse",
            description =
                    "Clone all volumes from the newest recovery point, to test a failover while the mirror continues.")
    void rehearse(
            @Mixin Connection connection,
            @Parameters(index = "0", paramLabel = "NAME", description = "The mirror.") String name,
            @Option(
                            names = "--suffix",
                            paramLabel = "TEXT",
                            defaultValue = "-rehearsal",
                            description = "Appended to the volumes' names; default: -rehearsal.")
                    String suffix) {
        connection.print(
                Api.rehearseMirror(name, new Schemas.RehearseMirror(suffix)),
                "the clones are called VOLUME"
                        + suffix
                        + "; map them to test hosts, and delete them afterwards\n");
    }

    @Command(
            name = "verify",
            description = {
                "On the destination, compare all data with the source; exit code 1 if it or a name differs.",
                "Only hashes cross the link. An interrupt does not stop it."
            })
    void verify(
            @Mixin Connection connection,
            @Parameters(index = "0", paramLabel = "NAME", description = "The mirror.")
                    String name) {
        connection.send(Api.verifyMirror(name));
        var reply =
                MirrorWait.until(
                        connection,
                        name,
                        "The verification continues when that is resolved",
                        mirror -> mirror.verification() == null);
        MirrorStatus mirror = reply.value();
        if (mirror.mismatch() != null) {
            throw CliException.failed(
                    mirror.mismatch() + "; copy it again with 'ashlar mirror resync " + name + "'");
        }
        if (mirror.verified() == null) {
            throw CliException.failed(
                    "a failover or resync has ended the verification; run it again on the destination");
        }
        if (mirror.namesOnPeer() != null && !mirror.namesOnPeer().isEmpty()) {
            throw CliException.failed(
                    "the data matches, but volume names differ: "
                            + Words.list(
                                    mirror.namesOnPeer().entrySet(),
                                    each -> each.getKey() + " is a copy of " + each.getValue())
                            + "; 'ashlar health' has the remedy");
        }
        connection.print(reply, _ -> "mirror " + name + " has the same data on both clusters\n");
    }

    @Command(
            name = "delete",
            description = "Delete this cluster's side of a mirror; its volumes are kept.")
    void delete(
            @Mixin ConfirmingConnection connection,
            @Parameters(index = "0", paramLabel = "NAME", description = "The mirror.") String name,
            @Option(names = "--force", description = "On a destination: let hosts use the copies.")
                    boolean isForced) {
        connection.change(
                Action.of("delete mirror " + name).askingIf(false),
                Api.deleteMirror(name, isForced).checkingProtection(),
                "mirror " + name + " deleted on this cluster; its volumes stay\n");
    }
}
