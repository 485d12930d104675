package io.ashlar.simulation.control;

import io.ashlar.common.NodeId;
import io.ashlar.common.VolumeId;
import io.ashlar.common.data.Payload;
import io.ashlar.common.reservation.Nexus;
import io.ashlar.simulation.control.ViewInvariant.Device;
import io.ashlar.simulation.world.SimRandom;
import io.ashlar.simulation.world.SimWorld;
import io.ashlar.volume.IoRequest;
import io.ashlar.volume.IoResult;
import io.ashlar.volume.VolumeInfo;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * A host that keeps its devices, queues and caches across any outage and any change, and goes on
 * writing through them. It drops them only by its own decision. Its methods block.
 */
final class CachingHost {
    /** How a host finds and keeps its devices. */
    enum Kind {
        /** Probes each device on all sessions, and follows its volume to any LUN. */
        MULTIPATH,
        /** Like {@link #MULTIPATH}, but it never probes, and is often idle. */
        PLAIN,
        /** One device and one session, with a new ISID at each login. It never probes. */
        QEMU,
        /** Keeps a namespace until all controllers that had it have found it gone. */
        NVME
    }

    private static final long OUTAGE_NANOS_MAX = 80 * SimWorld.SECOND;

    private final String name;
    private final Kind kind;
    private final Site site;
    private final SimScheduler scheduler;
    private final SimRandom random;
    private final ViewInvariant invariant;
    private final SortedMap<NodeId, HostSession> sessions = new TreeMap<>();

    /** With the nodes whose NVMe controllers have the namespace. */
    private final Map<Device, Set<NodeId>> devices = new LinkedHashMap<>();

    private int logins;

    CachingHost(
            String name,
            Kind kind,
            Site site,
            SimScheduler scheduler,
            SimRandom random,
            ViewInvariant invariant) {
        this.name = name;
        this.kind = kind;
        this.site = site;
        this.scheduler = scheduler;
        this.random = random;
        this.invariant = invariant;
    }

    /** Runs beside {@link #step}, which may wait for a long time. */
    void watchPaths() {
        sessions.forEach((node, session) -> {
            if (!session.isUp()) {
                return;
            }
            SortedMap<Integer, VolumeInfo> volumes = session.volumes();
            if (kind == Kind.MULTIPATH && !devices.isEmpty()) {
                session.probe();
            }
            devices.forEach((device, controllers) -> {
                if (kind == Kind.MULTIPATH && !volumes.containsKey(device.lun)) {
                    session.addressUnknown(device.lun);
                } else if (kind == Kind.NVME && !has(volumes, device.volume)) {
                    controllers.remove(node);
                }
            });
        });
        if (kind == Kind.NVME) {
            List.copyOf(devices.keySet()).stream()
                    .filter(device -> devices.getOrDefault(device, Set.of()).isEmpty())
                    .forEach(this::drop);
        }
    }

    private static boolean has(SortedMap<Integer, VolumeInfo> volumes, VolumeId volume) {
        return volumes.values().stream().anyMatch(each -> each.id().equals(volume));
    }

    void step() {
        List.copyOf(devices.keySet()).stream().filter(invariant::isExcused).forEach(this::drop);
        connect();
        List<NodeId> up = sessions.keySet().stream().filter(this::isUp).toList();
        if (up.isEmpty()) {
            return;
        }
        NodeId node = random.pick(up);
        int choice = random.nextInt(200);
        if (choice < 2) {
            sessions.values().forEach(HostSession::lose);
            scheduler.pause(random.between(0, OUTAGE_NANOS_MAX));
        } else if (choice < 4) {
            session(node).lose();
        } else if (choice < 12) {
            List.copyOf(devices.keySet()).forEach(this::drop);
            List.copyOf(sessions.values()).forEach(HostSession::logOut);
        } else if (choice < 30 && kind == Kind.PLAIN) {
            scheduler.pause(random.between(0, OUTAGE_NANOS_MAX));
        } else if (devices.isEmpty() || (choice < 40 && kind != Kind.QEMU)) {
            open(node);
        } else if (choice < 46 && kind == Kind.MULTIPATH) {
            drop(random.pick(List.copyOf(devices.keySet())));
        } else {
            write(node, random.pick(List.copyOf(devices.keySet())));
        }
    }

    private HostSession session(NodeId node) {
        return Objects.requireNonNull(sessions.get(node));
    }

    private boolean isUp(NodeId node) {
        return sessions.get(node) instanceof HostSession session && session.isUp();
    }

    private void connect() {
        ControlProgram.Node node = site.anyNode();
        NodeId id = node.local().process().id().node();
        if (isUp(id)
                || !node.local().process().isAlive()
                || !node.local().volumes().acceptsHosts()
                || (kind == Kind.QEMU && sessions.keySet().stream().anyMatch(this::isUp))) {
            return;
        }
        logins++;
        String port =
                switch (kind) {
                    case MULTIPATH, PLAIN ->
                            String.format(Locale.ROOT, "%s,i,0x00023d%06x", name, id.value());
                    case QEMU -> String.format(Locale.ROOT, "%s,i,0x80%010x", name, logins);
                    case NVME -> Nexus.controllerPort("0".repeat(32), logins);
                };
        sessions.put(id, new HostSession(scheduler, node.local(), name, port));
    }

    private void open(NodeId node) {
        List<Map.Entry<Integer, VolumeInfo>> unused =
                new ArrayList<>(session(node).volumes().entrySet());
        unused.removeIf(each ->
                devices.keySet().stream()
                        .anyMatch(device ->
                                device.volume.equals(each.getValue().id())
                                        || (kind != Kind.NVME && device.lun == each.getKey())));
        if (unused.isEmpty()) {
            return;
        }
        var unit = random.pick(unused);
        Device device = invariant.begin(name, unit.getValue().id(), unit.getKey());
        devices.put(device, new TreeSet<>(Set.of(node)));
        HostSession session = session(node);
        var read = new IoRequest.Read(device.volume, 0, 4096);
        if ((kind == Kind.NVME || session.use(device.volume))
                && session.submit(read)
                        .filter(result -> !(result instanceof IoResult.Failed))
                        .isPresent()) {
            invariant.onOpened(device);
        } else {
            drop(device);
        }
    }

    private void drop(Device device) {
        devices.remove(device);
        invariant.onDropped(device);
    }

    private void write(NodeId node, Device device) {
        HostSession session = session(node);
        VolumeId target = target(session.volumes(), device);
        if (target == null) {
            session.addressUnknown(kind == Kind.NVME ? device.volume.value() : device.lun);
            return;
        }
        ViewInvariant.Sent sent = invariant.onSent(device, target);
        var write = new IoRequest.Write(target, 0, Payload.of(new byte[4096]), false);
        if (session.submit(write).orElse(null) instanceof IoResult.Done) {
            invariant.onAcknowledged(sent);
            devices.getOrDefault(device, new TreeSet<>()).add(node);
        }
    }

    private @Nullable VolumeId target(SortedMap<Integer, VolumeInfo> volumes, Device device) {
        if (kind != Kind.NVME && volumes.get(device.lun) instanceof VolumeInfo atLun) {
            return atLun.id();
        }
        return kind != Kind.QEMU && has(volumes, device.volume) ? device.volume : null;
    }
}
