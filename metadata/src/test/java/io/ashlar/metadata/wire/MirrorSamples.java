package io.ashlar.metadata.wire;

import io.ashlar.common.VolumeId;
import io.ashlar.metadata.command.Command;
import io.ashlar.metadata.command.MirrorChange;
import io.ashlar.metadata.state.Mirror;
import io.ashlar.metadata.state.MirrorBook;
import io.ashlar.metadata.state.MirrorPeer;
import io.ashlar.metadata.state.MirrorPoint;
import java.util.List;
import java.util.Map;
import java.util.Optional;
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

    private MirrorSamples() {}

    public static MirrorBook book(VolumeId volume) {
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
                                true)));
    }

    static Stream<Command.Version2> commands() {
        var keys = new TreeMap<>(Map.of(new VolumeId(1), POINT));
        var numbers = new TreeMap<>(Map.of(new VolumeId(1), 4096L));
        Stream<MirrorChange> changes =
                Stream.of(
                        new MirrorChange.Configure(SETTINGS),
                        new MirrorChange.SetVolumes(keys),
                        new MirrorChange.AddCopy(POINT, new Command.CreateHost("h")),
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
                        new MirrorChange.Delete(Mirror.Role.SOURCE));
        return Stream.concat(
                Stream.of(
                        new Command.SetMirrorPeer(PEER, Optional.of(PEER)),
                        new Command.DeleteMirrorPeer("south"),
                        new Command.CreateMirror("shop", ID, "south", keys, "hdd", SETTINGS)),
                changes.map(change -> new Command.ChangeMirror(ID, 6, numbers, change)));
    }
}
