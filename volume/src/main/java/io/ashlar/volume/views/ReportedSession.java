package io.ashlar.volume.views;

import io.ashlar.common.NodeId;
import io.ashlar.common.VolumeId;
import io.ashlar.common.reservation.Nexus;
import io.ashlar.metadata.hosts.HostView;
import io.ashlar.metadata.hosts.ViewReport;
import io.ashlar.metadata.hosts.Viewer;
import io.ashlar.metadata.hosts.ViewerId;
import io.ashlar.metadata.state.ControlState;
import io.ashlar.metadata.state.HostAccess;
import io.ashlar.metadata.volumes.VolumeRecord;
import io.ashlar.volume.AssociationId;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/** An association, as far as it concerns the views of its host. Thread-safe. */
public final class ReportedSession {
    private static final String ISID_PREFIX = ",i,0x";

    /** The first digits of an ISID of the random type, RFC 7143 section 11.12.5. */
    private static final String RANDOM_ISID_DIGITS = "89ab";

    private static final int ISID_DIGITS = 12;

    /** More than any host has LUNs or namespaces. */
    private static final int ADDRESSES_MAX = 65_536;

    private final ViewReport.SessionId id;
    private final NodeId node;
    private final Runnable ping;
    private final Set<Long> addressed = ConcurrentHashMap.newKeySet();
    private volatile boolean isHeard;
    private volatile boolean isProbed;

    /** False while the logout of an earlier session with this id may still remove its record. */
    private volatile boolean trustsRecord;

    /**
     * @param ping makes the host send something, if the protocol can
     */
    public ReportedSession(AssociationId association, Runnable ping) {
        this.id = idOf(association);
        this.node = association.ingress();
        this.ping = ping;
    }

    /** Operating systems use a vendor's ISID; libiscsi, and so QEMU, a random one. */
    private static ViewReport.SessionId idOf(AssociationId association) {
        String host = association.host();
        String port = association.initiatorPort();
        if (Nexus.of(port, association.ingress().value()).isNvmeHost()) {
            return new ViewReport.SessionId(new ViewerId(host, ViewerId.NVME), "");
        }
        String prefix = host + ISID_PREFIX;
        String isid = port.startsWith(prefix) ? port.substring(prefix.length()) : port;
        boolean isRandom =
                isid.length() == ISID_DIGITS && RANDOM_ISID_DIGITS.indexOf(isid.charAt(0)) >= 0;
        return new ViewReport.SessionId(new ViewerId(host, isRandom ? isid : ViewerId.ISCSI), isid);
    }

    public ViewReport.SessionId id() {
        return id;
    }

    /** The use of a volume at the LUN that it has in this view. */
    public ViewReport.Use useOf(ControlState view, VolumeRecord volume, ViewReport.Access access) {
        ViewerId viewer = id.viewer();
        int lun = viewer.usesLuns() ? HostAccess.lunOf(view, viewer.initiator(), volume) : -1;
        return new ViewReport.Use(id, volume.id(), lun, access);
    }

    /** Whether the control state has this use, and keeps it until this session logs out. */
    public boolean isRecorded(ControlState view, ViewReport.Use use) {
        Viewer viewer = view.mappingBook().viewer(id.viewer());
        HostView known = viewer.views().get(use.volume());
        boolean hasView =
                switch (use.access()) {
                    case CAPACITY -> true;
                    case READ -> known != null;
                    case WRITE -> known != null && known.isWriter();
                };
        if (!trustsRecord || !hasView) {
            return false;
        }
        long sinceIndex = known == null ? 0 : known.sinceIndex();
        if (id.viewer().usesLuns()) {
            Viewer.Device device = viewer.luns().get(use.lun());
            if (device == null || !device.volume().equals(use.volume())) {
                return false;
            }
            sinceIndex = Math.max(sinceIndex, device.sinceIndex());
        }
        Viewer.Session session = viewer.session(node, id.isid()).orElse(null);
        return session != null && session.lastedUntil(sinceIndex);
    }

    /** Whether the control state knows that the host has a device of the volume on this node. */
    public boolean isPathRecorded(ControlState view, VolumeId volume) {
        return view.mappingBook().viewer(id.viewer()).views().get(volume) instanceof HostView known
                && known.nodes().contains(node);
    }

    /** The host has sent something. */
    public void onHeard() {
        if (!isHeard) { // a read is cheaper than a write on the data path
            isHeard = true;
        }
    }

    /** The host has sent a command to a LUN or namespace id at which it sees no volume. */
    public void onUnknownUnit(long address) {
        if (address >= 0 && addressed.size() < ADDRESSES_MAX) {
            addressed.add(address);
        }
    }

    /** The host has tested a path, as multipathd does with TEST UNIT READY. */
    public void onProbe() {
        isProbed = true;
    }

    /** Whether the host has tested a path since the last call. */
    boolean takeProbed() {
        boolean wasProbed = isProbed;
        isProbed = false;
        return wasProbed;
    }

    void trustRecord() {
        trustsRecord = true;
    }

    void ping() {
        ping.run();
    }

    /** Whether the host was heard since the last call. */
    boolean takeHeard() {
        boolean wasHeard = isHeard;
        isHeard = false;
        return wasHeard;
    }

    /** The unknown units that were addressed since the last call. */
    Set<Long> takeAddressed() {
        Set<Long> taken = Set.copyOf(addressed);
        addressed.removeAll(taken);
        return taken;
    }
}
