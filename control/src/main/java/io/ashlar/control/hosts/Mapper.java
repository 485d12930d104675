package io.ashlar.control.hosts;

import io.ashlar.api.Schemas;
import io.ashlar.common.VolumeId;
import io.ashlar.control.core.ControlAccess;
import io.ashlar.control.core.ControlException;
import io.ashlar.control.core.Lookup;
import io.ashlar.control.views.ClusterViews;
import io.ashlar.control.volumes.Unmapping;
import io.ashlar.control.volumes.VolumeOperations;
import io.ashlar.metadata.hosts.HostCommand;
import io.ashlar.metadata.hosts.MappingBook;
import io.ashlar.metadata.hosts.MappingMode;
import io.ashlar.metadata.hosts.MappingTarget;
import io.ashlar.metadata.model.Command;
import io.ashlar.metadata.snapshots.SnapshotCommand;
import io.ashlar.metadata.state.ControlState;
import io.ashlar.metadata.volumes.VolumeRecord;
import java.util.List;
import java.util.Objects;

/** Maps volumes and snapshots to hosts, host groups and every host. Blocks the calling thread. */
public record Mapper(ControlAccess control, Unmapping unmapping, VolumeOperations volumes) {

    /**
     * @param name of a volume, or {@code VOLUME@SNAPSHOT}
     */
    Schemas.GroupMapping map(MappingTarget target, String name, Schemas.MapVolume request) {
        ControlState state = control.current();
        int separator = name.indexOf(MappingBook.VIEW_SEPARATOR);
        boolean isSnapshot = separator >= 0;
        VolumeRecord volume =
                Lookup.volume(state, isSnapshot ? name.substring(0, separator) : name);
        HostCommand.MapWithMode mapping = mapping(target, volume.id(), isSnapshot, request);
        Command command =
                isSnapshot
                        ? new SnapshotCommand.MapSnapshot(
                                mapping,
                                Lookup.snapshot(volume, name.substring(separator + 1)).layer(),
                                volumes.owner(state, volume.pool()))
                        : mapping;
        long lun = control.submit(command).value();
        MappingMode mode = mapping.mode();
        if (!isSnapshot && !mode.equals(MappingMode.DEFAULT)) {
            // An earlier unmap may have ended with not_fenced, and its host's writes must not
            // follow.
            unmapping.fence(List.of(volume.id()), "the mapping is made, but a former host's I/O");
        }
        return new Schemas.GroupMapping(
                name,
                (int) lun,
                ClusterViews.flag(mode.isReadOnly()),
                ClusterViews.flag(mode.isExclusive()));
    }

    private static HostCommand.MapWithMode mapping(
            MappingTarget target, VolumeId volume, boolean isSnapshot, Schemas.MapVolume request) {
        int lun = Objects.requireNonNullElse(request.lun(), -1);
        boolean avoidsReuse = Boolean.TRUE.equals(request.avoidLunReuse());
        if (avoidsReuse && lun != -1) {
            throw ControlException.invalid(
                    "a LUN is given, so its reuse cannot be avoided",
                    "give 'lun' or 'avoidLunReuse'");
        }
        boolean isReadOnly = Objects.requireNonNullElse(request.readOnly(), isSnapshot);
        if (isSnapshot && !isReadOnly) {
            throw ControlException.invalid(
                    "a snapshot can only be mapped read-only", "clone it to get a writable volume");
        }
        return new HostCommand.MapWithMode(
                target,
                volume,
                lun,
                new MappingMode(isReadOnly, Boolean.TRUE.equals(request.exclusive())),
                avoidsReuse);
    }
}
