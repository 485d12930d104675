package io.ashlar.metadata.snapshots;

import io.ashlar.common.Check;
import io.ashlar.common.ProcessId;
import io.ashlar.common.VolumeId;
import io.ashlar.common.crypt.CopyPointKey;
import io.ashlar.metadata.hosts.HostCommand;
import io.ashlar.metadata.model.Command;
import io.ashlar.metadata.volumes.CopyPointRecord;
import io.soabase.recordbuilder.core.RecordBuilder;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.UUID;

/** The commands for snapshots, clones and schedules. */
public sealed interface SnapshotCommand extends Command {
    /**
     * Creates a clone and maps it to every host under the lowest free LUN, atomically. The result's
     * value is its id.
     *
     * @param volume a {@link CloneVolume} with LUN -1
     */
    record CreateForEveryHost(Command volume) implements SnapshotCommand {
        public CreateForEveryHost {
            Check.argument(volume instanceof CloneVolume, "no clone is created for every host");
        }
    }

    /**
     * Freezes the contents of volumes at one point in time (docs/dev/protocol.md, "Barriers"):
     * atomically for all of them. Their owners have drained admitted I/O and hold new I/O.
     *
     * @param name of each volume's snapshot
     * @param millis since 1970, by the proposer's wall clock; for display
     */
    record TakeSnapshots(List<Part> volumes, String name, long millis) implements SnapshotCommand {
        /** A volume and its expected access epoch. */
        public record Part(VolumeId volume, long expectedAccessEpoch) {}

        /** A command for these volumes and their expected access epochs. */
        public static TakeSnapshots at(
                SortedMap<VolumeId, Long> accessEpochs, String name, long millis) {
            return new TakeSnapshots(
                    accessEpochs.entrySet().stream()
                            .map(each -> new Part(each.getKey(), each.getValue()))
                            .toList(),
                    name,
                    millis);
        }
    }

    /** Renames, protects or unprotects a snapshot; absent fields are unchanged. */
    record ChangeSnapshot(
            VolumeId volume, long layer, Optional<String> name, Optional<Boolean> isProtected)
            implements SnapshotCommand {
        /** Sets both fields. */
        public ChangeSnapshot(VolumeId volume, long layer, String name, boolean isProtected) {
            this(volume, layer, Optional.of(name), Optional.of(isProtected));
        }
    }

    /** Deletes a snapshot that is not protected, and that no volume depends on. */
    record DeleteSnapshot(VolumeId volume, long layer) implements SnapshotCommand {}

    /**
     * Freezes the contents of a volume for tokens (ADR 15), if the access epoch matches; the
     * result's value is the layer. The owner has drained admitted I/O and holds new I/O.
     *
     * @param key of {@link CopyPointRecord}
     */
    record TakeCopyPoint(VolumeId volume, long expectedAccessEpoch, CopyPointKey key)
            implements SnapshotCommand {}

    /**
     * Expires a copy point, or removes one that has already expired.
     *
     * @param isOver whether it has already expired
     */
    record EndCopyPoint(VolumeId volume, long layer, boolean isOver) implements SnapshotCommand {}

    /**
     * Rolls a volume back to one of its snapshots, growing it if the snapshot is larger. Another
     * snapshot preserves the previous contents. The owner has drained admitted I/O and holds new
     * I/O.
     *
     * @param safetyName name of that other snapshot
     */
    record RollBack(
            VolumeId volume, long expectedAccessEpoch, long layer, String safetyName, long millis)
            implements SnapshotCommand {}

    /**
     * Makes a whole volume read as zeros, by opening a layer with nothing beneath it. Snapshots are
     * unchanged. The owner has drained admitted I/O and holds new I/O.
     *
     * @param expectedLayer the current layer, so that a duplicate has no effect
     */
    record FormatVolume(VolumeId volume, long expectedAccessEpoch, long expectedLayer)
            implements SnapshotCommand {}

    /**
     * Creates a copy-on-write clone of a snapshot; the result's value is its id.
     *
     * @param lun LUN under which every host sees it, or -1
     */
    record CloneVolume(String name, VolumeId source, long layer, ProcessId owner, int lun)
            implements SnapshotCommand {}

    /**
     * Creates a volume or snapshots with labels, atomically. The result is that of the creation.
     *
     * @param creation a command that creates an empty volume, or {@link TakeSnapshots}
     */
    record CreateLabeled(Command creation, SortedMap<String, String> labels)
            implements SnapshotCommand {
        public CreateLabeled {
            Check.argument(
                    creation instanceof CreateForEveryHost || creation instanceof TakeSnapshots,
                    "labels for a command that creates nothing");
        }
    }

    /**
     * Clones a snapshot, or a volume as it is now. The result's value is the clone's id.
     *
     * @param layer the snapshot's; 0 for the volume itself, whose owner at the expected access
     *     epoch holds I/O
     * @param origin the snapshot's id or the volume's identity, by which a retry is recognized
     * @param bytes at least the source's size; 0 for that size
     * @param lun for every host, or -1
     * @param isForEveryHost whether to map it to every host under the lowest free LUN
     */
    @RecordBuilder
    record CreateClone(
            String name,
            VolumeId source,
            long layer,
            long expectedAccessEpoch,
            UUID origin,
            long bytes,
            ProcessId owner,
            int lun,
            boolean isForEveryHost,
            SortedMap<String, String> labels)
            implements SnapshotCommand, SnapshotCommandCreateCloneBuilder.With {}

    /** Sets labels of a snapshot, and removes others. */
    record LabelSnapshot(
            VolumeId volume,
            long layer,
            SortedMap<String, String> labels,
            SortedSet<String> removed)
            implements SnapshotCommand {}

    /** Like {@link DeleteSnapshot}, even if it has clones; they keep the blocks that they read. */
    record DeferSnapshotDeletion(VolumeId volume, long layer) implements SnapshotCommand {}

    /** Like {@link RollBack}, but discards the present contents. */
    record Revert(VolumeId volume, long expectedAccessEpoch, long layer)
            implements SnapshotCommand {}

    /** Makes a schedule of snapshots, or changes the one of that name. */
    record SetSchedule(SnapshotSchedule schedule) implements SnapshotCommand {}

    /**
     * Like {@link SetSchedule}, but keeps the schedule's other volumes, so that concurrent requests
     * do not undo each other.
     *
     * @param removed names, also of volumes that are in the trash or no longer exist
     */
    record AmendSchedule(
            String name,
            SortedSet<VolumeId> added,
            SortedSet<String> removed,
            long everySeconds,
            long atSeconds,
            int keep,
            long doneMillis,
            long lockSeconds,
            ScheduleSelection selection)
            implements SnapshotCommand, Version6 {

        /**
         * @param schedule has the settings, and the volumes to add
         */
        public static AmendSchedule of(SnapshotSchedule schedule, SortedSet<String> removed) {
            return new AmendSchedule(
                    schedule.name(),
                    schedule.volumes(),
                    removed,
                    schedule.everySeconds(),
                    schedule.atSeconds(),
                    schedule.keep(),
                    schedule.doneMillis(),
                    schedule.lockSeconds(),
                    schedule.selection());
        }

        /** With only the volumes to add. */
        public SnapshotSchedule schedule() {
            return new SnapshotSchedule(
                            name, added, everySeconds, atSeconds, keep, doneMillis, lockSeconds)
                    .withSelection(selection);
        }
    }

    /** Deletes a schedule; the snapshots that it took stay. */
    record DeleteSchedule(String name) implements SnapshotCommand {}

    /**
     * Records that a schedule has handled a scheduled time.
     *
     * @param doneMillis since 1970
     */
    record NoteSchedule(String name, long doneMillis) implements SnapshotCommand {}

    /**
     * Maps a snapshot through its view, an internal clone, and returns the LUN.
     *
     * @param mapping names the snapshot's volume, and must be read-only
     * @param owner of the view, if that has to be created
     */
    record MapSnapshot(HostCommand.MapWithMode mapping, long layer, ProcessId owner)
            implements SnapshotCommand {}
}
