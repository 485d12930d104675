package io.ashlar.control.mirrors;

import io.ashlar.api.Schemas;
import io.ashlar.api.Schemas.PeerVolume;
import io.ashlar.common.VolumeId;
import io.ashlar.control.core.Barriers;
import io.ashlar.control.core.ControlAccess;
import io.ashlar.control.core.ControlException;
import io.ashlar.control.core.Lookup;
import io.ashlar.control.volumes.VolumeOperations;
import io.ashlar.metadata.mirrors.Mirror;
import io.ashlar.metadata.mirrors.MirrorChange;
import io.ashlar.metadata.mirrors.MirrorCommand;
import io.ashlar.metadata.model.Command;
import io.ashlar.metadata.model.Names;
import io.ashlar.metadata.state.ControlState;
import io.ashlar.metadata.volumes.VolumeRecord;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.function.Function;

/** Submits changes of mirrors, behind a barrier if they need one. Blocks. Thread-safe. */
public record MirrorCommands(ControlAccess control, Barriers barriers, VolumeOperations volumes) {

    /**
     * @param expectedRevision 0 for any
     */
    public void submit(Mirror mirror, long expectedRevision, MirrorChange change) {
        Function<SortedMap<VolumeId, Long>, Command> command =
                held -> new MirrorCommand.ChangeMirror(mirror.id(), expectedRevision, held, change);
        List<VolumeRecord> held =
                mirror.volumes().keySet().stream()
                        .map(control.newest().volumes()::get)
                        .filter(Objects::nonNull)
                        .toList();
        if (change instanceof MirrorChange.BehindBarrier && !held.isEmpty()) {
            barriers.change(held, command);
        } else {
            control.submit(command.apply(Collections.emptySortedMap()));
        }
    }

    /**
     * Throws a {@link ControlException} if this cluster cannot have copies of a peer's volumes.
     *
     * @param yielding the volumes that a point can rename
     */
    public void checkCopies(List<PeerVolume> copies, String pool, Set<VolumeId> yielding) {
        ControlState state = control.newest();
        Lookup.pool(state, pool);
        for (PeerVolume copy : copies) {
            String name = String.valueOf(copy.name());
            if (state.volumeNamed(name)
                    .filter(other -> !yielding.contains(other.id()))
                    .isPresent()) {
                throw ControlException.conflict(
                        "exists",
                        "the destination has another volume " + name,
                        "rename one of the two");
            }
            if (!state.projects().admits(name)) {
                throw ControlException.invalid(
                        "the destination cannot have a volume " + Names.quoted(name),
                        "create its project there");
            }
        }
    }

    /** Throws what {@link #submit} would, for a change that needs no barrier. */
    public void check(Mirror mirror, MirrorChange change) {
        check(mirror, List.of(change));
    }

    /** The same for the changes of one request. */
    void check(Mirror mirror, List<MirrorChange> changes) {
        var commands = unconditional(mirror, changes);
        control.checkProtection(commands);
        commands.forEach(control::check);
    }

    /** Submits the changes of one request, which need no barrier. */
    void submitAll(Mirror mirror, List<MirrorChange> changes) {
        control.submitAll(unconditional(mirror, changes));
    }

    private static List<MirrorCommand.ChangeMirror> unconditional(
            Mirror mirror, List<MirrorChange> changes) {
        return changes.stream()
                .map(change ->
                        new MirrorCommand.ChangeMirror(
                                mirror.id(), 0, Collections.emptySortedMap(), change))
                .toList();
    }

    /** The command that creates the copy of a peer's volume. */
    Command creation(PeerVolume volume, long bytes, String pool) {
        checkCopies(List.of(volume), pool, Set.of());
        return volumes.creation(
                Schemas.CreateVolume.builder()
                        .name(volume.name())
                        .bytes(bytes)
                        .pool(pool)
                        .chunkBytes(volume.chunkBytes())
                        .logicalBlockBytes(volume.logicalBlockBytes())
                        .encrypted(volume.encrypted())
                        .build());
    }
}
