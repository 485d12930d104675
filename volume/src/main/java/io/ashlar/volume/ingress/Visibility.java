package io.ashlar.volume.ingress;

import io.ashlar.common.VolumeId;
import io.ashlar.metadata.state.ControlState;
import io.ashlar.metadata.state.Durability;
import io.ashlar.metadata.state.ImportRecord;
import io.ashlar.metadata.state.Mapping;
import io.ashlar.metadata.state.VolumeRecord;
import io.ashlar.volume.VolumeInfo;
import java.util.Collections;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/** Determines which volumes a host may access. */
public final class Visibility {
    private Visibility() {}

    /**
     * Returns a host's volumes by LUN. An explicitly mapped volume is not listed again at its
     * any-host LUN.
     */
    public static SortedMap<Integer, VolumeInfo> volumes(ControlState view, String host) {
        SortedMap<Integer, VolumeInfo> visible = new TreeMap<>();
        SortedSet<VolumeId> mapped = new TreeSet<>();
        view.mappingsOf(host)
                .forEach((lun, mapping) -> {
                    VolumeRecord volume = view.volumes().get(mapping.volume());
                    if (volume != null && !view.recovery().holds(volume.id())) {
                        visible.put(lun, info(view, volume));
                        mapped.add(volume.id());
                    }
                });
        for (VolumeRecord volume : view.volumes().values()) {
            if (volume.anyHostLun() >= 0
                    && !mapped.contains(volume.id())
                    && !view.recovery().holds(volume.id())) {
                visible.putIfAbsent(volume.anyHostLun(), info(view, volume));
            }
        }
        return Collections.unmodifiableSortedMap(visible);
    }

    /** Whether a host may access a volume. An import may access only its own target volume. */
    public static boolean isVisible(ControlState view, String host, VolumeRecord volume) {
        if (ImportRecord.isImport(host)) {
            ImportRecord running = view.imports().running().get(volume.id());
            return running != null && running.host().equals(host);
        }
        if (view.recovery().holds(volume.id())) {
            return false;
        }
        if (volume.anyHostLun() >= 0) {
            return true;
        }
        for (Mapping mapping : view.mappingsOf(host).values()) {
            if (mapping.volume().equals(volume.id())) {
                return true;
            }
        }
        return false;
    }

    private static VolumeInfo info(ControlState view, VolumeRecord volume) {
        return new VolumeInfo(
                volume.id(),
                volume.name(),
                volume.bytes(),
                volume.logicalBlockBytes(),
                volume.identity(),
                volume.reservations().protection().isSet(),
                view.settings().explicitAlua(),
                PartPlan.atomicBytes(volume.chunkBytes()),
                volume.traits().durability() == Durability.REPLICATED);
    }
}
