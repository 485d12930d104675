package io.ashlar.simulation.control;

import io.ashlar.common.VolumeId;
import io.ashlar.metadata.hosts.Mapping;
import io.ashlar.metadata.state.ControlState;
import io.ashlar.metadata.volumes.VolumeRecord;
import io.ashlar.simulation.check.Violation;
import java.util.LinkedHashSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * No write from an old view takes effect on other contents, unless the administrator has overridden
 * the rule. It judges by what hosts did and by the mappings, never by the cluster's record of
 * views.
 */
final class ViewInvariant {
    static final String NAME = "stale view";

    /** A host's device with its queue and cache. */
    static final class Device {
        final String host;
        final VolumeId volume;
        final int lun;

        /** Why the volume has other contents than its cache; null while it has not. */
        private @Nullable String change;

        /** Rises when it loses or regains access; odd while it has none. */
        private int period;

        private boolean isExcused;

        private Device(String host, VolumeId volume, int lun) {
            this.host = host;
            this.volume = volume;
            this.lun = lun;
        }
    }

    private record Absence(Device device, int period) {}

    /** What was true when a write was sent. */
    record Sent(Device device, VolumeId target, @Nullable String change, Set<Absence> absent) {}

    private final Set<Device> devices = new LinkedHashSet<>();
    private ControlState state;
    private int overrides;
    private int checkedWrites;
    private int writesAfterReturn;

    ViewInvariant(ControlState first) {
        state = first;
    }

    int checkedWrites() {
        return checkedWrites;
    }

    /** Of devices that had lost their volume in between. */
    int writesAfterReturn() {
        return writesAfterReturn;
    }

    /** Call before the host reads the capacity, and {@link #onOpened} afterwards. */
    Device begin(String host, VolumeId volume, int lun) {
        var device = new Device(host, volume, lun);
        device.isExcused = overrides > 0;
        device.period = hasAccess(device) ? 0 : 1;
        devices.add(device);
        return device;
    }

    /** The host has cached nothing before this. */
    void onOpened(Device device) {
        device.change = null;
    }

    void onDropped(Device device) {
        devices.remove(device);
    }

    /** Until {@link #endOverride}, a change with the flag may be applied. */
    void beginOverride() {
        overrides++;
        devices.forEach(device -> device.isExcused = true);
    }

    void endOverride() {
        overrides--;
    }

    /** An honest administrator makes hosts drop such a device. */
    boolean isExcused(Device device) {
        return device.isExcused && overrides == 0;
    }

    void onState(ControlState next) {
        ControlState former = state;
        state = next;
        for (Device device : devices) {
            if (hasAccess(device) != (device.period % 2 == 0)) {
                device.period++;
            }
            if (former.volumes().get(device.volume) instanceof VolumeRecord before
                    && next.volumes().get(device.volume) instanceof VolumeRecord after) {
                if (after.bytes() < before.bytes()) {
                    device.change = "was shrunk at index " + next.index();
                } else if (after.layers().since() > before.layer()) {
                    device.change = "was rolled back at index " + next.index();
                }
            }
        }
    }

    private boolean hasAccess(Device device) {
        return state.volumes().get(device.volume) instanceof VolumeRecord volume
                && !state.mappingBook().fencedHosts().contains(state.knownName(device.host))
                && (volume.anyHostLun() >= 0
                        || state.mappingsOf(device.host).values().stream()
                                .map(Mapping::volume)
                                .anyMatch(device.volume::equals));
    }

    Sent onSent(Device device, VolumeId target) {
        Set<Absence> absent = new LinkedHashSet<>();
        for (Device other : devices) {
            if (other.volume.equals(target)
                    && other.period % 2 == 1
                    && !other.host.equals(device.host)) {
                absent.add(new Absence(other, other.period));
            }
        }
        return new Sent(device, target, device.change, absent);
    }

    void onAcknowledged(Sent write) {
        Device device = write.device();
        for (Absence absence : write.absent()) {
            if (absence.device().period == absence.period()) {
                absence.device().change = "was written by " + device.host + " in its absence";
            }
        }
        if (device.isExcused) {
            return;
        }
        if (!write.target().equals(device.volume)) {
            throw new Violation(
                    NAME,
                    "%s wrote to %s through its device of %s at LUN %s"
                            .formatted(device.host, write.target(), device.volume, device.lun));
        }
        if (write.change() != null) {
            throw new Violation(
                    NAME,
                    "%s wrote to %s, which %s"
                            .formatted(device.host, device.volume, write.change()));
        }
        checkedWrites++;
        writesAfterReturn += device.period > 0 ? 1 : 0;
    }
}
