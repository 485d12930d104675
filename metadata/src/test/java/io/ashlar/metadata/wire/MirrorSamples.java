package io.ashlar.metadata.wire;

import io.ashlar.common.VolumeId;
import io.ashlar.metadata.hosts.HostCommand;
import io.ashlar.metadata.mirrors.Mirror;
import io.ashlar.metadata.mirrors.MirrorAttributes;
import io.ashlar.metadata.mirrors.MirrorBook;
import io.ashlar.metadata.mirrors.MirrorChange;
import io.ashlar.metadata.mirrors.MirrorCommand;
import io.ashlar.metadata.mirrors.MirrorExtras;
import io.ashlar.metadata.mirrors.MirrorIncoming;
import io.ashlar.metadata.mirrors.MirrorObservations;
import io.ashlar.metadata.mirrors.MirrorPeer;
import io.ashlar.metadata.mirrors.MirrorPoint;
import io.ashlar.metadata.mirrors.MirrorSnapshot;
import io.ashlar.metadata.model.Command;
import io.ashlar.metadata.model.QosLimits;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import java.util.stream.Stream;

/** Mirrors and their commands, with every field set. */
public final class MirrorSamples {
    private static final UUID ID = new UUID(1, 2);
    private static final UUID POINT = new UUID(3, 4);
    private static final MirrorPeer PEER =
            new MirrorPeer(
                    "south",
                    Optional.of(new MirrorPeer.Invitation("ab", 5)),
                    Optional.of(
                            new MirrorPeer.Link(
                                    new UUID(5, 6),
                                    List.of("a:1", "b:2"),
                                    "cd",
                                    "ef",
                                    BackupSamples.REPOSITORY.secrets())));
    private static final Mirror.Settings SETTINGS = new Mirror.Settings(60, 1 << 20, true);
    private static final Mirror.Cursor CURSOR = new Mirror.Cursor(1, 8192);
    private static final Mirror.Transfer TRANSFER =
            new Mirror.Transfer(new UUID(7, 8), new UUID(9, 10), 11, Optional.of(POINT), CURSOR);
    private static final Mirror.Verification VERIFICATION =
            new Mirror.Verification(Optional.of(Mirror.Cursor.START), 12, "m");
    private static final Mirror.Problems PROBLEMS = new Mirror.Problems(true, "e", "p");

    private static final MirrorSnapshot SNAPSHOT =
            new MirrorSnapshot(POINT, "monday", 19, true, new TreeMap<>(Map.of("why", "release")));

    private MirrorSamples() {}

    /** With the state of format version 2. */
    public static MirrorBook book(VolumeId volume) {
        return book(volume, MirrorExtras.NONE);
    }

    static MirrorBook bookWithExtras(VolumeId volume) {
        return book(
                volume,
                new MirrorExtras(
                        attributes(volume),
                        List.of(POINT),
                        new TreeSet<>(List.of(volume)),
                        new TreeMap<>(Map.of(new VolumeId(20), "old")),
                        "i",
                        incoming(volume),
                        true,
                        true,
                        new TreeMap<>(Map.of(volume, new TreeSet<>(List.of(21L)))),
                        new TreeMap<>(Map.of(volume, 22L)),
                        observations(volume)));
    }

    private static SortedMap<VolumeId, MirrorAttributes> attributes(VolumeId volume) {
        return new TreeMap<>(
                Map.of(
                        volume,
                        new MirrorAttributes(
                                "db",
                                new TreeMap<>(Map.of("app", "shop")),
                                new QosLimits(23, 1 << 20, 24))));
    }

    private static MirrorIncoming incoming(VolumeId volume) {
        return new MirrorIncoming(
                attributes(volume),
                Optional.of(SNAPSHOT),
                new TreeMap<>(Map.of(volume, new MirrorIncoming.Base(POINT, 25))));
    }

    private static MirrorObservations observations(VolumeId volume) {
        var volumes = new TreeSet<>(List.of(volume));
        return new MirrorObservations(
                26, volumes, volumes, new TreeMap<>(Map.of(volume, "logs")), "s", "w");
    }

    private static MirrorBook book(VolumeId volume, MirrorExtras extras) {
        return MirrorBook.of(
                List.of(PEER),
                List.of(
                        new Mirror(
                                "shop",
                                ID,
                                "south",
                                "hdd",
                                13,
                                Mirror.Role.RELEASED,
                                new TreeMap<>(Map.of(volume, new UUID(14, 15))),
                                SETTINGS,
                                Optional.of("ssd"),
                                List.of(
                                        new MirrorPoint(
                                                POINT,
                                                16,
                                                new TreeMap<>(Map.of(volume, 17L)),
                                                true)),
                                Optional.of(POINT),
                                Optional.of(TRANSFER),
                                18,
                                VERIFICATION,
                                PROBLEMS,
                                true,
                                extras)));
    }

    static Stream<Command> commands() {
        var keys = new TreeMap<>(Map.of(new VolumeId(1), POINT));
        var numbers = new TreeMap<>(Map.of(new VolumeId(1), 4096L));
        Stream<MirrorChange> changes =
                Stream.of(
                        new MirrorChange.Configure(SETTINGS),
                        new MirrorChange.SetVolumes(keys),
                        new MirrorChange.AddCopy(POINT, new HostCommand.CreateHost("h")),
                        new MirrorChange.TakePoint(POINT, 1),
                        new MirrorChange.Acknowledge(Optional.of(POINT)),
                        new MirrorChange.Acknowledge(Optional.empty()),
                        new MirrorChange.Begin(TRANSFER, numbers, new TreeSet<>(keys.keySet())),
                        new MirrorChange.Progress(POINT, CURSOR, 2),
                        new MirrorChange.Finish(POINT, 3),
                        new MirrorChange.Demote(POINT, 4),
                        new MirrorChange.Release(),
                        new MirrorChange.Follow(),
                        new MirrorChange.Promote(Mirror.Role.DEMOTED),
                        new MirrorChange.Resync(POINT, 5),
                        new MirrorChange.Rehearse("-r"),
                        new MirrorChange.Note(PROBLEMS),
                        new MirrorChange.Verify(VERIFICATION),
                        new MirrorChange.Delete(Mirror.Role.SOURCE),
                        new MirrorChange.BeginWith(
                                new MirrorChange.Begin(
                                        TRANSFER, numbers, new TreeSet<>(keys.keySet())),
                                incoming(new VolumeId(1))),
                        new MirrorChange.Stall(POINT),
                        new MirrorChange.Supersede(POINT),
                        new MirrorChange.Observe(observations(new VolumeId(1))),
                        new MirrorChange.SetSnapshots(true),
                        new MirrorChange.AlignSnapshots(
                                new VolumeId(1),
                                new TreeMap<>(Map.of(7L, SNAPSHOT)),
                                new TreeSet<>(List.of(8L))),
                        new MirrorChange.SetPool("hdd"),
                        new MirrorChange.Accept());
        return Stream.concat(
                Stream.of(
                        new MirrorCommand.SetMirrorPeer(PEER, Optional.of(PEER)),
                        new MirrorCommand.DeleteMirrorPeer("south"),
                        new MirrorCommand.CreateMirror("shop", ID, "south", keys, "hdd", SETTINGS)),
                changes.map(change -> new MirrorCommand.ChangeMirror(ID, 6, numbers, change)));
    }
}
