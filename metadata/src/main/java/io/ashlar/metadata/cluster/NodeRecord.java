package io.ashlar.metadata.cluster;

import io.ashlar.common.DeviceId;
import io.ashlar.common.NodeId;
import io.ashlar.common.ProcessId;
import io.ashlar.common.data.DeviceClass;
import io.ashlar.metadata.model.Limits;
import io.soabase.recordbuilder.core.RecordBuilder;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;

/**
 * A node as it registered last, and what an administrator has set for it since.
 *
 * @param id the node
 * @param incarnation of its newest process
 * @param bootId of the host's kernel; a new one means that the page cache was lost
 * @param configuredDomain failure domain by its own configuration
 * @param addresses where it listens
 * @param deviceBytes its data disks, in its own order, with the capacity of each in bytes
 * @param adminState the state that an administrator requested @param settings an administrator's
 *     overrides
 * @param controllerRange the range of NVMe controller ids that it has claimed; 0 if none. See
 *     {@code ControllerRanges}
 */
@RecordBuilder
public record NodeRecord(
        NodeId id,
        long incarnation,
        UUID bootId,
        String configuredDomain,
        Addresses addresses,
        SequencedMap<DeviceId, Long> deviceBytes,
        AdminState adminState,
        Settings settings,
        int controllerRange,
        NodeTraits traits)
        implements NodeRecordBuilder.With {
    private static final long GIB = 1L << 30;

    public NodeRecord {
        deviceBytes = Collections.unmodifiableSequencedMap(new LinkedHashMap<>(deviceBytes));
    }

    /** A node that has claimed no range of controller ids. */
    public NodeRecord(
            NodeId id,
            long incarnation,
            UUID bootId,
            String configuredDomain,
            Addresses addresses,
            SequencedMap<DeviceId, Long> deviceBytes,
            AdminState adminState,
            Settings settings) {
        this(
                id,
                incarnation,
                bootId,
                configuredDomain,
                addresses,
                deviceBytes,
                adminState,
                settings,
                0,
                NodeTraits.NONE);
    }

    public ProcessId process() {
        return new ProcessId(id, incarnation);
    }

    /** Label of rack or host; no two replicas of a group share one. */
    public String failureDomain() {
        return settings.failureDomain().isEmpty() ? configuredDomain : settings.failureDomain();
    }

    /** The room or building, which contains whole failure domains; empty for none. */
    public String site() {
        return settings.site().isEmpty() ? traits.site() : settings.site();
    }

    /** Whether it is in a site; true for the empty one, which stands for any. */
    public boolean isIn(String wanted) {
        return wanted.isEmpty() || wanted.equals(site());
    }

    public boolean isWitness() {
        return traits.isWitness();
    }

    /** Whether it may become the owner of a volume. */
    public boolean takesVolumes() {
        return adminState == AdminState.ACTIVE && !isWitness() && !isInMaintenance();
    }

    public boolean isInMaintenance() {
        return settings.maintenance().isPresent();
    }

    /** Empty until the node has reported it. */
    public Optional<DeviceClass> classOf(DeviceId device) {
        return Optional.ofNullable(settings.classes().get(device))
                .or(() -> Optional.ofNullable(traits.classes().get(device)));
    }

    /** Its data disks. */
    public List<DeviceId> devices() {
        return List.copyOf(deviceBytes.keySet());
    }

    /**
     * Its share of the replicas in proportion to others': what an administrator has set, or else
     * the capacity in GiB of its devices that are not draining. At least 1.
     */
    public long weight() {
        if (settings.weight() > 0) {
            return settings.weight();
        }
        long bytes = 0;
        for (var device : deviceBytes.entrySet()) {
            bytes += isDraining(device.getKey()) ? 0 : device.getValue();
        }
        return Math.clamp((bytes + GIB / 2) / GIB, 1, Limits.WEIGHT_MAX);
    }

    /** Whether a device's replicas are to move to the node's other devices. */
    public boolean isDraining(DeviceId device) {
        return settings.drainingDevices().contains(device);
    }

    public NodeRecord withDrainingDevices(SortedSet<DeviceId> devices) {
        return with(adminState, settings.withDrainingDevices(devices));
    }

    /** The same process with one NVMe portal; none if the address is empty. */
    public NodeRecord withNvme(String address) {
        return withPortals(
                addresses.iscsiPortals(), address.isEmpty() ? List.of() : List.of(address));
    }

    /** The same process with other portals. */
    public NodeRecord withPortals(List<String> iscsi, List<String> nvme) {
        return withPortals(iscsi, nvme, addresses.nvmeRdmaPortals());
    }

    public NodeRecord withRdmaPortals(List<String> rdma) {
        return withPortals(addresses.iscsiPortals(), addresses.nvmePortals(), rdma);
    }

    private NodeRecord withPortals(List<String> iscsi, List<String> nvme, List<String> rdma) {
        return withAddresses(
                new Addresses(
                        iscsi,
                        addresses.data(),
                        addresses.liveness(),
                        addresses.raft(),
                        addresses.api(),
                        nvme,
                        rdma));
    }

    /** Whether hosts reach it by NVMe. */
    public boolean hasNvme() {
        return !addresses.nvme().isEmpty();
    }

    /** Whether it has more than one portal for a protocol. */
    public boolean hasSeveralPortals() {
        return addresses.iscsiPortals().size() > 1 || addresses.nvmePortals().size() > 1;
    }

    public NodeRecord with(AdminState state, Settings other) {
        return with().adminState(state).settings(other).build();
    }

    public NodeRecord with(Settings other) {
        return with(adminState, other);
    }

    /**
     * An administrator's overrides of a node's configuration and capacity.
     *
     * @param weight 0 for the capacity of its devices
     * @param failureDomain empty for the one in its configuration
     * @param heir while it drains: the successor that takes its replicas and its vote
     * @param drainingDevices may include devices that are absent
     * @param site empty for the one in its configuration
     * @param classes of those devices whose reported class does not apply
     */
    @RecordBuilder
    public record Settings(
            int weight,
            String failureDomain,
            Optional<NodeId> heir,
            SortedSet<DeviceId> drainingDevices,
            String site,
            SortedMap<DeviceId, DeviceClass> classes,
            Optional<Maintenance> maintenance)
            implements NodeRecordSettingsBuilder.With {
        public static final Settings NONE = new Settings(0, "", Optional.empty());

        public Settings {
            drainingDevices = Collections.unmodifiableSortedSet(new TreeSet<>(drainingDevices));
            classes = Collections.unmodifiableSortedMap(new TreeMap<>(classes));
        }

        /** Without a site and settings of devices. */
        public Settings(int weight, String failureDomain, Optional<NodeId> heir) {
            this(
                    weight,
                    failureDomain,
                    heir,
                    new TreeSet<>(),
                    "",
                    new TreeMap<>(),
                    Optional.empty());
        }

        public Settings withWeightAndDomain(int otherWeight, String domain) {
            return with().weight(otherWeight).failureDomain(domain).build();
        }
    }

    /** The state that an administrator has requested for a node. */
    public enum AdminState {
        /** Takes replicas and volumes. */
        ACTIVE,
        /** Gets nothing new. */
        CORDONED,
        /** Gets nothing new, and what it has moves to others. */
        DRAINING
    }

    /**
     * Where a node listens, each as {@code host:port}, IPv6 hosts in brackets.
     *
     * @param iscsiPortals for hosts with iSCSI; empty only for a witness
     * @param data for replication and forwarding between nodes
     * @param liveness for leases and heartbeats between nodes
     * @param raft for the consensus engine
     * @param api for administration
     * @param nvmePortals for hosts with NVMe/TCP; empty if it serves none
     * @param nvmeRdmaPortals for hosts with NVMe over RDMA; not part of a registration
     */
    public record Addresses(
            List<String> iscsiPortals,
            String data,
            String liveness,
            String raft,
            String api,
            List<String> nvmePortals,
            List<String> nvmeRdmaPortals) {
        public Addresses {
            // The fixed encodings have an empty text for no portal.
            iscsiPortals = iscsiPortals.equals(List.of("")) ? List.of() : List.copyOf(iscsiPortals);
            nvmePortals = List.copyOf(nvmePortals);
            nvmeRdmaPortals = List.copyOf(nvmeRdmaPortals);
        }

        /** For a node with one iSCSI portal, and none for NVMe. */
        public Addresses(String iscsi, String data, String liveness, String raft, String api) {
            this(List.of(iscsi), data, liveness, raft, api, List.of(), List.of());
        }

        /** The first iSCSI portal; empty if there is none. */
        public String iscsi() {
            return iscsiPortals.isEmpty() ? "" : iscsiPortals.getFirst();
        }

        /** The first NVMe portal; empty if there is none. */
        public String nvme() {
            return nvmePortals.isEmpty() ? "" : nvmePortals.getFirst();
        }
    }
}
