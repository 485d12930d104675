package io.ashlar.control.snapshots;

import io.ashlar.api.Schemas;
import io.ashlar.common.Sizes;
import io.ashlar.common.VolumeId;
import io.ashlar.common.data.Crc32c;
import io.ashlar.common.data.Payload;
import io.ashlar.common.data.PieceSums;
import io.ashlar.control.contents.ImportWrites;
import io.ashlar.control.contents.SnapshotContents;
import io.ashlar.control.contents.TransferThrottle;
import io.ashlar.control.core.Barriers;
import io.ashlar.control.core.ChangeRequest;
import io.ashlar.control.core.ControlAccess;
import io.ashlar.control.core.ControlException;
import io.ashlar.control.core.Lookup;
import io.ashlar.control.volumes.VolumeOperations;
import io.ashlar.metadata.cluster.NodeRecord;
import io.ashlar.metadata.state.ControlState;
import io.ashlar.metadata.volumes.ImportRecord;
import io.ashlar.metadata.volumes.SnapshotRecord;
import io.ashlar.metadata.volumes.VolumeCommand;
import io.ashlar.metadata.volumes.VolumeRecord;
import io.ashlar.volume.IoRequest;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * Creates or updates volumes from export streams. Data is written to a layer that stays invisible
 * until the import finishes. The client verifies the stream.
 */
public record ImportOperations(
        ControlAccess control,
        ImportWrites writes,
        VolumeOperations volumes,
        Barriers barriers,
        SnapshotContents contents,
        TransferThrottle throttle) {
    /** How long one request compares the volume with the base; the client then repeats it. */
    private static final Duration COMPARE_MAX = Duration.ofSeconds(15);

    private static final UUID NO_ID = new UUID(0, 0);

    private record Found(VolumeRecord volume, ImportRecord running) {
        Schemas.Import view(ControlState state, @Nullable List<String> notes) {
            NodeRecord owner = state.nodes().get(volume.owner().node());
            return new Schemas.Import(
                    volume.name(),
                    running.stream(),
                    running.isChecked(),
                    running.position(),
                    notes,
                    owner == null ? null : owner.addresses().api());
        }
    }

    // ---- begin

    /** Starts an import, or returns the position at which to resume one. */
    public Schemas.Import begin(String name, Schemas.BeginImport request) {
        String remedy = "give the stream's id and its volume's size";
        UUID stream = ControlException.required(request.stream(), "stream", remedy);
        long bytes = ControlException.required(request.bytes(), "bytes", remedy);
        long end = control.env().nanos() + COMPARE_MAX.toNanos();
        ControlState state = control.current();
        VolumeRecord volume = state.volumeNamed(name).orElse(null);
        ImportRecord running =
                volume == null || state.mirrors().isStandby(volume.id())
                        ? null
                        : state.imports().running().get(volume.id());
        boolean isResumed = Boolean.TRUE.equals(request.resume());
        if (volume != null && running != null) {
            if (!running.stream().equals(stream) || !isResumed) {
                throw ControlException.conflict(
                        "in_use",
                        "an import of "
                                + (running.stream().equals(stream) ? "this" : "another")
                                + " stream into volume "
                                + name
                                + " was begun",
                        "continue that one with --resume, or cancel it with 'ashlar volume import"
                                + " --cancel "
                                + name
                                + "'");
            }
            checkEncrypted(volume, request);
            return compared(new Found(volume, running), end).view(state, null);
        }
        long base = 0;
        List<String> notes = null;
        if (request.base() == null) {
            if (volume != null) {
                throw ControlException.conflict(
                        "exists",
                        "volume " + name + " already exists, and this is a full stream",
                        "name another volume, or delete that one first");
            }
            notes =
                    volumes.create(
                                    Schemas.CreateVolume.builder()
                                            .name(name)
                                            .bytes(bytes)
                                            .pool(request.pool())
                                            .logicalBlockBytes(request.logicalBlockBytes())
                                            .encrypted(request.encrypted())
                                            .build())
                            .notes();
        } else {
            VolumeRecord copy = Lookup.volume(state, name);
            checkEncrypted(copy, request);
            base = base(state, copy, request).layer();
            compareFirst(state, copy, base, end);
        }
        Found now = compared(running(begin(name, stream, base), name, stream), end);
        if (now.volume().bytes() < bytes) {
            volumes.resize(name, new Schemas.ResizeVolume(null, bytes, null, null));
        }
        return now.view(state, notes);
    }

    /**
     * Prevents an encrypted import from reaching the disks in plaintext through an unencrypted
     * volume.
     */
    private static void checkEncrypted(VolumeRecord volume, Schemas.BeginImport request) {
        if (Boolean.TRUE.equals(request.encrypted()) && volume.key().isEmpty()) {
            throw ControlException.conflict(
                    "not_encrypted",
                    "volume " + volume.name() + " is not encrypted",
                    "import a full stream with --encrypted into a new volume; later increments"
                            + " are encrypted there");
        }
    }

    /**
     * @param base as in {@link VolumeCommand.BeginImport}
     */
    private ControlState begin(String name, UUID stream, long base) {
        VolumeRecord volume = Lookup.volume(control.newest(), name);
        try {
            return barriers.change(
                    volume,
                    epoch -> new VolumeCommand.BeginImport(volume.id(), epoch, stream, base));
        } catch (ControlException e) {
            if (base == 0) {
                volumes.delete(name, true); // it was created for the import
            }
            throw e;
        }
    }

    /** Finds the volume's snapshot that is the base of an incremental stream. */
    private static SnapshotRecord base(
            ControlState state, VolumeRecord volume, Schemas.BeginImport request) {
        String snapshot = request.snapshot();
        if (snapshot != null && volume.layers().snapshotNamed(snapshot).isPresent()) {
            throw ControlException.conflict(
                    "exists",
                    "volume " + volume.name() + " has a snapshot " + snapshot + " already",
                    "it may have been imported before; if it is a different snapshot, rename it");
        }
        SnapshotRecord base =
                Lookup.snapshotWithId(state, volume, String.valueOf(request.base())).orElse(null);
        if (base == null) {
            throw ControlException.conflict(
                    "wrong_base",
                    "volume " + volume.name() + " does not have the stream's base snapshot",
                    "import that one first, or export --from one that 'ashlar"
                            + " snapshot list' shows here with the same id");
        }
        if (request.bytes() != null && request.bytes() < volume.bytes()) {
            throw ControlException.conflict(
                    "wrong_base",
                    "volume " + volume.name() + " is larger than the stream's source volume",
                    "if the source was shrunk, shrink this volume too ('ashlar volume resize"
                            + " --shrink'); else import a full stream into another volume");
        }
        return base;
    }

    /**
     * Rejects a volume that differs from the base before its hosts are disturbed: they get errors
     * once the import starts. They may write until then, so the volume is compared again later.
     *
     * @param end deadline by {@link Environment#nanos}; the later comparison covers the rest
     */
    private void compareFirst(ControlState state, VolumeRecord volume, long base, long end) {
        for (Long next = 0L; next != null && control.env().nanos() - end < 0; ) {
            Schemas.Extents page = contents.sinceBase(state, volume, base, next);
            if (!page.extents().isEmpty()) {
                throw changed(volume);
            }
            next = page.next();
        }
    }

    private static ControlException changed(VolumeRecord volume) {
        return ControlException.conflict(
                "changed",
                "volume " + volume.name() + " was written since the stream's base snapshot",
                "roll back to that snapshot first, with 'ashlar snapshot rollback'");
    }

    /**
     * Checks that the volume still equals the base; other data would be mixed with the stream.
     *
     * @param end deadline by {@link Environment#nanos}, after which the client must repeat the
     *     request
     */
    private Found compared(Found begun, long end) {
        if (begun.running().isChecked() || ChangeRequest.isCurrentDryRun()) {
            return begun;
        }
        VolumeRecord volume = begun.volume();
        UUID stream = begun.running().stream();
        Long next = begun.running().position();
        while (next != null && control.env().nanos() - end < 0) {
            Found now = running(control.newest(), volume.name(), stream);
            Schemas.Extents page =
                    contents.sinceBase(control.newest(), now.volume(), now.running().base(), next);
            if (!page.extents().isEmpty()) {
                cancel(new Found(volume, begun.running()));
                throw changed(volume);
            }
            next = page.next();
        }
        recordProgress(volume.id(), stream, next == null, next == null ? 0 : next);
        return running(control.newest(), volume.name(), stream);
    }

    private void recordProgress(VolumeId volume, UUID stream, boolean isChecked, long position) {
        control.submitPlain(new VolumeCommand.NoteImport(volume, stream, isChecked, position));
    }

    private Found running(ControlState state, String name, @Nullable UUID stream) {
        return find(state, name, stream)
                .or(() -> find(control.current(), name, stream))
                .orElseThrow(() ->
                        ControlException.conflict(
                                "no_import",
                                (stream == null ? "nothing is" : "this stream is not")
                                        + " being imported into a volume "
                                        + name,
                                stream == null
                                        ? "'ashlar volume list' shows the volumes"
                                        : "restart the import"));
    }

    private static Optional<Found> find(ControlState state, String name, @Nullable UUID stream) {
        return state.volumeNamed(name)
                .filter(volume -> !state.mirrors().isStandby(volume.id()))
                .flatMap(volume ->
                        Optional.ofNullable(state.imports().running().get(volume.id()))
                                .filter(running ->
                                        stream == null || running.stream().equals(stream))
                                .map(running -> new Found(volume, running)));
    }

    // ---- data

    /** Writes data, and returns when it is on stable storage. */
    public void write(
            String name, UUID stream, long offset, byte[] data, @Nullable String checksum) {
        Found found = accepting(name, stream, offset, data.length);
        submit(
                found,
                new IoRequest.Write(
                        found.volume().id(), offset, checked(offset, data, checksum), false));
    }

    public void writeZeros(String name, UUID stream, long offset, long length) {
        Found found = accepting(name, stream, offset, length);
        submit(found, new IoRequest.Zero(found.volume().id(), offset, length, true));
    }

    private void submit(Found found, IoRequest command) {
        throttle.run(() ->
                writes.submit(
                        found.volume(),
                        found.running().stream(),
                        command,
                        "free some space, and continue with --resume"));
    }

    /** Finds the import that accepts this range, with a read barrier if the local view lacks it. */
    private Found accepting(String name, UUID stream, long offset, long length) {
        Found found = running(control.newest(), name, stream);
        if (!found.running().isChecked() || length > found.volume().bytes() - offset) {
            found = running(control.current(), name, stream);
        }
        if (!found.running().isChecked()) {
            throw ControlException.conflict(
                    "stale",
                    "volume " + name + " is still being compared with the stream's base snapshot",
                    "repeat the request that begins the import, with 'resume', until it reports that it is ready");
        }
        if (length > found.volume().bytes() - offset) {
            throw ControlException.invalid(
                    length + " bytes at " + offset + " lie beyond the end of volume " + name,
                    "the volume has " + found.volume().bytes() + " bytes");
        }
        return found;
    }

    /**
     * Verifies the body's checksum, and attaches the per-block checksums that are stored with it.
     */
    private static Payload checked(long offset, byte[] body, @Nullable String checksum) {
        if (body.length % Sizes.BLOCK_BYTES != 0 || offset % Sizes.BLOCK_BYTES != 0) {
            throw ControlException.invalid(
                    body.length + " bytes at " + offset, "give multiples of " + Sizes.BLOCK_BYTES);
        }
        int[] sums = new int[body.length / Sizes.BLOCK_BYTES];
        int whole = 0;
        for (int i = 0; i < sums.length; i++) {
            sums[i] = Crc32c.of(body, i * Sizes.BLOCK_BYTES, Sizes.BLOCK_BYTES);
            whole = Crc32c.combine(whole, sums[i], Sizes.BLOCK_BYTES);
        }
        if (!String.format(Locale.ROOT, "%08x", whole).equals(checksum)) {
            throw ControlException.unavailable(
                    "damaged", "the data was corrupted in transit", "send it again");
        }
        return Payload.of(body, new PieceSums(0, body.length, offset, sums));
    }

    /** Records that everything before an offset is written, for a resume. */
    public void noteProgress(String name, UUID stream, long position) {
        Found found = accepting(name, stream, position, 0);
        recordProgress(found.volume().id(), found.running().stream(), true, position);
    }

    // ---- end

    /** Makes the imported data visible, after the client has sent and verified the whole stream. */
    public Schemas.Volume finish(String name, Schemas.FinishImport request) {
        Found found = running(control.current(), name, request.stream());
        VolumeRecord volume = found.volume();
        String snapshot = request.snapshot() == null ? "" : request.snapshot();
        UUID origin = request.id() == null ? NO_ID : request.id();
        if (request.stream() == null || snapshot.isEmpty() != origin.equals(NO_ID)) {
            throw ControlException.invalid(
                    "'stream' is missing, or one of 'snapshot' and 'id'",
                    "give the stream's id, and for a snapshot its name and id");
        }
        long millis = control.env().millis();
        barriers.change(
                volume,
                epoch ->
                        new VolumeCommand.FinishImport(
                                volume.id(),
                                epoch,
                                found.running().stream(),
                                snapshot,
                                origin,
                                millis));
        return volumes.show(name);
    }

    /**
     * Cancels an import. The volume reverts to its former contents, or is deleted if the import
     * created it.
     */
    public void cancel(String name) {
        cancel(running(control.current(), name, null));
    }

    private void cancel(Found found) {
        VolumeRecord volume = found.volume();
        UUID stream = found.running().stream();
        if (found.running().base() == 0) {
            volumes.change(
                    volume.name(),
                    now -> new VolumeCommand.CancelImport(now.id(), now.accessEpoch(), stream));
        } else {
            barriers.change(
                    volume, epoch -> new VolumeCommand.CancelImport(volume.id(), epoch, stream));
        }
    }
}
