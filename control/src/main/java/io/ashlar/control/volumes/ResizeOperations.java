package io.ashlar.control.volumes;

import io.ashlar.api.Schemas;
import io.ashlar.common.crypt.CopyPointKey;
import io.ashlar.common.crypt.Secret;
import io.ashlar.control.contents.SnapshotContents;
import io.ashlar.control.core.Barriers;
import io.ashlar.control.core.ChangeRequest;
import io.ashlar.control.core.ControlAccess;
import io.ashlar.control.core.ControlException;
import io.ashlar.control.core.LocalKeys;
import io.ashlar.control.core.Lookup;
import io.ashlar.metadata.snapshots.SnapshotCommand;
import io.ashlar.metadata.state.ControlState;
import io.ashlar.metadata.volumes.CopyPointRecord;
import io.ashlar.metadata.volumes.SnapshotRecord;
import io.ashlar.metadata.volumes.VolumeCommand;
import io.ashlar.metadata.volumes.VolumeRecord;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.Locale;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/**
 * Shrinks volumes (ADR 20). Unless data may be discarded, the contents are frozen and scanned for
 * data beyond the new end, and a snapshot keeps the old contents until it is certain that no host
 * wrote there during the scan. The frozen image is a copy point, which expires if this node dies.
 * It is not a step of the request, so a rejected request has changed nothing and its retry is
 * evaluated again. A dry run makes the same scan.
 */
public record ResizeOperations(
        ControlAccess control,
        Supplier<LocalKeys> localKeys,
        VolumeOperations volumes,
        Barriers barriers,
        SnapshotContents contents) {
    private static final DateTimeFormatter TIME =
            DateTimeFormatter.ofPattern("yyyyMMdd-HHmmss.SSS", Locale.ROOT)
                    .withZone(ZoneOffset.UTC);

    /** Resizes a volume; shrinking must be requested explicitly. */
    public Schemas.Volume resize(
            String name, Schemas.ResizeVolume request, BooleanSupplier isClientGone) {
        boolean shrinks = Boolean.TRUE.equals(request.shrink());
        boolean discards = Boolean.TRUE.equals(request.discardData());
        if (discards && !shrinks) {
            throw ControlException.invalid(
                    "'discardData' without 'shrink'", "give both, or neither");
        }
        VolumeRecord volume = Lookup.volume(control.current(), name);
        long bytes = VolumeOperations.bytes(request.size(), request.bytes());
        if (!shrinks || bytes >= volume.bytes()) {
            return volumes.resize(name, request);
        }
        if (discards) {
            shrink(volume, bytes, "", isClientGone);
        } else {
            shrinkChecked(volume, bytes, isClientGone);
        }
        return volumes.show(name);
    }

    private ControlState shrink(
            VolumeRecord volume, long bytes, String keep, BooleanSupplier isClientGone) {
        if (!ChangeRequest.isCurrentDryRun() && isClientGone.getAsBoolean()) {
            throw ControlException.conflict(
                    "client_gone",
                    "the client closed its connection, so volume "
                            + volume.name()
                            + " keeps its size",
                    "try again, and keep the connection open until the response arrives");
        }
        long millis = control.env().millis();
        return barriers.change(
                volume,
                epoch ->
                        new VolumeCommand.ShrinkVolume(
                                volume.id(), epoch, volume.bytes(), bytes, keep, millis));
    }

    private void shrinkChecked(VolumeRecord volume, long bytes, BooleanSupplier isClientGone) {
        long millis = control.env().millis();
        String time = TIME.format(Instant.ofEpochMilli(millis));
        CopyPointKey key =
                CopyPointKey.of(
                        localKeys.get().keys(),
                        volume.id(),
                        Secret.of(control.env().nonces().next(CopyPointRecord.KEY_BYTES)));
        ControlState before =
                barriers.changeUnaudited(
                        volume,
                        epoch -> new SnapshotCommand.TakeCopyPoint(volume.id(), epoch, key));
        SnapshotRecord looked = frozenBy(before, volume, key);
        try {
            Long data = contents.firstData(before, volume, looked, bytes);
            if (data != null) {
                throw ControlException.conflict(
                        "holds_data",
                        "volume " + volume.name() + " has data beyond its new end, at byte " + data,
                        "shrink its file system and partitions first, and discard the space after them ('fstrim', 'blkdiscard'); or use --discard-data");
            }
            if (ChangeRequest.isCurrentDryRun()) {
                shrink(volume, bytes, "", isClientGone);
                return;
            }
            String keep = "before-shrink-" + time;
            ControlState after = shrink(volume, bytes, keep, isClientGone);
            SnapshotRecord kept =
                    Lookup.snapshot(after.volumes().getOrDefault(volume.id(), volume), keep);
            if (contents.mayDiffer(after, volume, kept, looked, bytes)) {
                throw ControlException.conflict(
                        "written",
                        "volume "
                                + volume.name()
                                + " is smaller now, but a host wrote beyond its new end meanwhile;"
                                + " snapshot "
                                + keep
                                + " has it",
                        "go back with 'ashlar snapshot rollback "
                                + volume.name()
                                + "@"
                                + keep
                                + "', or delete that snapshot");
            }
            // Ignores the request's deadline: the volume has already shrunk.
            control.submitPlain(new SnapshotCommand.DeleteSnapshot(volume.id(), kept.layer()));
        } finally {
            control.submitPlain(
                    new SnapshotCommand.EndCopyPoint(volume.id(), looked.layer(), false));
            control.submitPlain(
                    new SnapshotCommand.EndCopyPoint(volume.id(), looked.layer(), true));
        }
    }

    private static SnapshotRecord frozenBy(
            ControlState state, VolumeRecord volume, CopyPointKey key) {
        VolumeRecord now = state.volumes().getOrDefault(volume.id(), volume);
        return now.layers().copyPoints().values().stream()
                .filter(point -> point.key().equals(key))
                .map(CopyPointRecord::contents)
                .findFirst()
                .orElseThrow(() ->
                        ControlException.notFound(
                                "volume " + volume.name() + " no longer exists",
                                "list the volumes"));
    }
}
