package io.ashlar.volume.rules;

import io.ashlar.common.Sizes;
import io.ashlar.common.VolumeId;
import io.ashlar.metadata.hosts.MappingTarget;
import io.ashlar.metadata.projects.Projects;
import io.ashlar.metadata.state.ControlState;
import io.ashlar.metadata.state.HostAccess;
import io.ashlar.metadata.volumes.Durability;
import io.ashlar.metadata.volumes.ImportRecord;
import io.ashlar.metadata.volumes.VolumeRecord;
import io.ashlar.volume.IoError;
import io.ashlar.volume.IoRequest;
import io.ashlar.volume.VolumeInfo;
import java.util.Collections;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** Determines which volumes a host may access. */
public final class Visibility {
    private Visibility() {}

    /**
     * Returns a host's volumes by LUN. An explicitly mapped volume is not listed again at its
     * any-host LUN.
     */
    public static SortedMap<Integer, VolumeInfo> volumes(ControlState view, String host) {
        SortedMap<Integer, VolumeInfo> visible = new TreeMap<>();
        if (HostAccess.isFenced(view, host)) {
            return Collections.emptySortedMap();
        }
        SortedSet<VolumeId> mapped = new TreeSet<>();
        view.mappingsOf(host)
                .forEach((lun, mapping) -> {
                    VolumeRecord volume = view.volumes().get(mapping.volume());
                    if (volume != null && !view.isOffline(volume.id())) {
                        visible.put(lun, info(view, volume, MappingTarget.of(mapping)));
                        mapped.add(volume.id());
                    }
                });
        for (VolumeRecord volume : view.volumes().values()) {
            if (volume.anyHostLun() >= 0
                    && !mapped.contains(volume.id())
                    && !view.isOffline(volume.id())) {
                visible.putIfAbsent(
                        volume.anyHostLun(), info(view, volume, MappingTarget.ANY_HOST));
            }
        }
        Set<VolumeId> keptOut = HostAccess.staleVolumes(view, host);
        if (!keptOut.isEmpty()) {
            visible.values().removeIf(each -> keptOut.contains(each.id()));
        }
        return Collections.unmodifiableSortedMap(visible);
    }

    /** Whether a host may access a volume. An import may access only its own target volume. */
    public static boolean isVisible(ControlState view, String host, VolumeRecord volume) {
        if (ImportRecord.isImport(host)) {
            ImportRecord running = view.imports().running().get(volume.id());
            return running != null && running.host().equals(host);
        }
        return HostAccess.sees(view, host, volume);
    }

    /** Why a host that sees a volume may not send it this request; null if it may. */
    public static @Nullable IoError refusal(
            ControlState view, String host, VolumeRecord volume, IoRequest request) {
        if (ReadOnlyRules.forbids(request) && isReadOnly(view, host, volume)) {
            return IoError.READ_ONLY;
        }
        // A copy token lets its bearer read the source, but not from another project.
        VolumeRecord source =
                request instanceof IoRequest.WriteCopy copy
                        ? view.volumes().get(copy.source().volume())
                        : null;
        boolean isForeign =
                source != null
                        && !Projects.projectOf(source.name())
                                .equals(Projects.projectOf(volume.name()))
                        && !isVisible(view, host, source);
        return isForeign ? IoError.COPY_POINT_EXPIRED : null;
    }

    /** Whether a host's mapping of a volume is read-only. An import has no mapping. */
    public static boolean isReadOnly(ControlState view, String host, VolumeRecord volume) {
        return HostAccess.isReadOnly(view, host, volume.id()) && !ImportRecord.isImport(host);
    }

    private static VolumeInfo info(ControlState view, VolumeRecord volume, MappingTarget target) {
        return new VolumeInfo(
                volume.id(),
                volume.name(),
                volume.bytes(),
                volume.logicalBlockBytes(),
                volume.identity(),
                volume.reservations().protection().isSet(),
                view.mappingBook().modeOf(volume.id(), target).isReadOnly(),
                view.settings().explicitAlua(),
                atomicBytes(volume.chunkBytes()),
                volume.traits().durability() == Durability.REPLICATED);
    }

    /**
     * Returns the size of the aligned units that no part crosses. A part is one log entry or one
     * store read, and so is atomic.
     */
    public static int atomicBytes(int chunkBytes) {
        return Math.min(chunkBytes, Sizes.PAYLOAD_BYTES_MAX);
    }
}
