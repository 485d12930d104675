package io.ashlar.metadata.hosts.views;

import io.ashlar.common.VolumeId;
import io.ashlar.metadata.hosts.HeldLun;
import io.ashlar.metadata.hosts.HostView;
import io.ashlar.metadata.hosts.Mapping;
import io.ashlar.metadata.hosts.MappingBook;
import io.ashlar.metadata.hosts.MappingTarget;
import io.ashlar.metadata.hosts.Viewer;
import io.ashlar.metadata.hosts.ViewerId;
import io.ashlar.metadata.model.SortedMaps;
import io.ashlar.metadata.state.ControlState;
import io.ashlar.metadata.state.HostAccess;
import io.ashlar.metadata.volumes.VolumeRecord;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * The views with which format version 6 begins. Earlier versions did not record any, so each host
 * is assumed to have used its mapped volumes and those of its held LUNs. Any host may have used an
 * any-host volume, so {@link #UNKNOWN_HOST} has a view of each.
 */
public final class AssumedViews {
    /** Stands for the hosts that were not connected at the finalize. */
    static final ViewerId UNKNOWN_HOST = new ViewerId("(unknown)", ViewerId.ISCSI);

    private AssumedViews() {}

    public static ControlState recorded(ControlState state, long index) {
        MappingBook book = state.mappingBook();
        for (String name :
                Stream.concat(state.hosts().keySet().stream(), state.nqns().keySet().stream())
                        .toList()) {
            ViewerId id = idOf(name);
            book = book.withViewer(id, assumed(state, id, index));
        }
        book = book.withViewer(UNKNOWN_HOST, ofAnyHostVolumes(state, index));
        for (String host : book.fencedHosts()) {
            book =
                    withUnknownViews(
                            book,
                            host,
                            HostView.begun(index, false)
                                    .cutOffAt(index)
                                    .withStatus(HostView.Status.STALE));
        }
        // No host is known for the LUNs that were lost by every host, so these stay held.
        var held = new TreeMap<>(book.heldLuns());
        held.keySet().retainAll(List.of(MappingTarget.ANY_HOST.name()));
        return state.withMappingBook(book.withHeldLuns(held));
    }

    /** Gives a host that is not connected a view of each volume that it may have used unnoticed. */
    static MappingBook withUnknownViews(MappingBook book, String host, HostView view) {
        if (book.viewersOf(host).values().stream().anyMatch(Viewer::isConnected)) {
            return book;
        }
        ViewerId id = idOf(host);
        Viewer viewer = book.viewer(id);
        for (VolumeId volume : book.viewer(UNKNOWN_HOST).views().keySet()) {
            if (!viewer.views().containsKey(volume)) {
                viewer = viewer.withView(volume, view).withIsAssumed(true);
            }
        }
        return book.withViewer(id, viewer);
    }

    private static ViewerId idOf(String name) {
        return new ViewerId(name, name.startsWith("nqn.") ? ViewerId.NVME : ViewerId.ISCSI);
    }

    private static Viewer ofAnyHostVolumes(ControlState state, long index) {
        SortedMap<VolumeId, HostView> views = new TreeMap<>();
        SortedMap<Integer, Viewer.Device> luns = new TreeMap<>();
        for (VolumeRecord volume : state.volumes().values()) {
            if (volume.anyHostLun() >= 0 && !state.isOffline(volume.id())) {
                views.put(volume.id(), HostView.begun(index, false));
                luns.put(volume.anyHostLun(), new Viewer.Device(volume.id(), index));
            }
        }
        return new Viewer(List.of(), 0, true, SortedMaps.copyOf(views), SortedMaps.copyOf(luns));
    }

    private static Viewer assumed(ControlState state, ViewerId id, long index) {
        String host = state.knownName(id.initiator());
        SortedMap<VolumeId, HostView> views = new TreeMap<>();
        SortedMap<Integer, Viewer.Device> luns = new TreeMap<>();
        for (HeldLun held : state.mappingBook().heldLuns().getOrDefault(host, List.of())) {
            if (HostAccess.volumeAt(state, host, held.lun()) == null) {
                luns.put(held.lun(), new Viewer.Device(held.volume(), index));
            }
        }
        for (Mapping mapping : state.ownMappings(host).values()) {
            luns.put(mapping.lun(), new Viewer.Device(mapping.volume(), index));
        }
        HostView valid = HostView.begun(index, false);
        for (Viewer.Device device : luns.values()) {
            if (HostAccess.isOffered(state, host, device.volume())) {
                views.put(device.volume(), valid);
            } else if (state.volumes().containsKey(device.volume())) {
                views.put(device.volume(), valid.cutOffAt(index).withStatus(HostView.Status.STALE));
            }
        }
        return new Viewer(
                List.of(),
                0,
                true,
                SortedMaps.copyOf(views),
                id.usesLuns() ? SortedMaps.copyOf(luns) : Viewer.NONE.luns());
    }
}
