package io.ashlar.cli.text;

import static io.ashlar.cli.text.Words.size;

import io.ashlar.api.Schemas;
import io.ashlar.common.ByteSize;
import io.ashlar.common.TimeSpan;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/** Formats status, nodes, volumes, pools and hosts. */
public final class StatusText {
    /** The most volumes that the status lists. */
    private static final int VOLUMES_MAX = 20;

    private StatusText() {}

    public static String status(Schemas.Status status) {
        Schemas.Groups groups = status.placementGroups();
        String stale =
                " (node %s has no contact with a leader; what follows may be stale)"
                        .formatted(status.respondent());
        String leader = status.leader() == null ? "none known" : "node " + status.leader();
        Fields text = new Fields(10);
        text.add("cluster", status.cluster());
        text.add("name", status.name());
        text.add("health", health(status) + (status.inTouch() ? "" : stale));
        text.add("target", status.target());
        text.add("subsystem", status.subsystemNqn());
        text.format("leader", "%s, term %s", leader, status.term());
        text.format("failover", "%s timers", status.failoverTimers());
        text.add("groups", groups.total() + ": " + counts(groups));
        groups.reasons().forEach((reason, count) -> text.add("", count + ": " + reason));
        addCopying(text, status.copying());
        text.format(
                "space",
                "%s used of %s, including redundancy",
                size(status.space().usedBytes()),
                size(status.space().capacityBytes()));
        text.add("", fileSystems(status.nodes()));
        text.append(UpgradeText.summary(status));
        status.warnings().forEach(warning -> text.add("WARNING", warning));
        if (status.health() != Schemas.Health.HEALTHY
                || !status.warnings().isEmpty()
                || !codes(status).isEmpty()) {
            text.add("", "'ashlar health' explains the effects and remedies");
        }
        if (status.jobs() != null) {
            status.jobs().forEach(job -> text.add("job", JobText.line(job)));
        }
        text.append("\n" + nodes(status.nodes()));
        for (Schemas.Node node : status.nodes()) {
            String left = left(node);
            if (!left.isEmpty()) {
                text.append("\nnode " + node.id() + "\n" + left);
            }
        }
        return text + (status.volumes().isEmpty() ? "" : "\n" + atAGlance(status.volumes()));
    }

    private static String counts(Schemas.Groups groups) {
        return "%s healthy, %s degraded, %s unavailable"
                .formatted(groups.healthy(), groups.degraded(), groups.unavailable());
    }

    /**
     * The state of I/O unless it is healthy, and the verdict of the health checks unless it is OK.
     */
    private static String health(Schemas.Status status) {
        if (codes(status).isEmpty()) {
            return word(status.health());
        }
        return (status.health() == Schemas.Health.HEALTHY ? "" : word(status.health()) + ", ")
                + String.valueOf(status.healthStatus()).toLowerCase(Locale.ROOT)
                + ": "
                + String.join(", ", codes(status));
    }

    private static List<String> codes(Schemas.Status status) {
        return Objects.requireNonNullElse(status.healthCodes(), List.of());
    }

    private static void addCopying(Fields text, Schemas.@Nullable Copying copying) {
        if (copying == null) {
            return;
        }
        Long seconds = copying.secondsLeft();
        String pace =
                seconds == null
                        ? "no rate measured yet"
                        : "%s/s, about %s left"
                                .formatted(
                                        Progress.size(copying.bytesPerSecond()),
                                        Progress.time(seconds));
        text.format(
                "copying",
                "%s replicas, %s; %s",
                copying.replicas(),
                Progress.size(copying.bytesLeft()),
                pace);
        for (var each :
                Objects.requireNonNullElse(copying.methods(), List.<Schemas.CopyMethod>of())) {
            text.format("", "%s %s: %s", each.replicas(), each.method(), each.reason());
        }
    }

    /** All volumes if there are few, otherwise only the unhealthy ones. */
    private static String atAGlance(List<Schemas.Volume> volumes) {
        if (volumes.size() <= VOLUMES_MAX) {
            return volumes(volumes);
        }
        List<Schemas.Volume> ailing =
                volumes.stream()
                        .filter(volume -> volume.health() != Schemas.Health.HEALTHY)
                        .sorted(Comparator.comparing(Schemas.Volume::health).reversed())
                        .toList();
        List<Schemas.Volume> shown = ailing.subList(0, Math.min(ailing.size(), VOLUMES_MAX));
        return (shown.isEmpty() ? "" : volumes(shown))
                + volumes.size()
                + " volumes, "
                + (ailing.isEmpty() ? "all healthy" : ailing.size() + " of them not healthy")
                + "; 'ashlar volume list' lists them\n";
    }

    /** Shows the file system with the least free space, which fills first. */
    private static @Nullable String fileSystems(List<Schemas.Node> nodes) {
        Schemas.Node where = null;
        Schemas.Device tightest = null;
        long least = Long.MAX_VALUE;
        for (Schemas.Node node : nodes) {
            for (Schemas.Device device : node.devices()) {
                Long free = device.fileSystemFreeBytes();
                if (free != null && free < least) {
                    where = node;
                    tightest = device;
                    least = free;
                }
            }
        }
        if (where == null || tightest == null || tightest.fileSystemUsedBytes() == null) {
            return null;
        }
        String directory = Objects.requireNonNullElse(tightest.directory(), "a device");
        return "file systems: %s free, %s used on the fullest, %s of node %s"
                .formatted(
                        size(least), size(tightest.fileSystemUsedBytes()), directory, where.id());
    }

    /** One line for a live display. */
    public static String line(Schemas.Status status) {
        String nodes =
                Words.list(
                        status.nodes(),
                        n -> n.id() + (n.up() ? n.leader() ? " leads" : " up" : " DOWN"));
        String used = size(status.space().usedBytes());
        return "%s | nodes: %s | groups: %s | %s used"
                .formatted(health(status), nodes, counts(status.placementGroups()), used);
    }

    public static String nodes(List<Schemas.Node> nodes) {
        return Table.of(nodes)
                .column("NODE", Schemas.Node::id)
                .column("STATE", StatusText::state)
                .column("VOTES", node -> node.voter() ? "yes" : "no")
                .column("DOMAIN", StatusText::domain)
                .column("WEIGHT", Schemas.Node::weight)
                .column("ISCSI", StatusText::iscsi)
                .column("PRIMARIES", Schemas.Node::primaries)
                .column("REPLICAS", Schemas.Node::replicas)
                .column("VOLUMES", Schemas.Node::volumes)
                .size("USED", node -> sum(node, Schemas.Device::usedBytes))
                .size("CAPACITY", node -> sum(node, Schemas.Device::capacityBytes))
                .render();
    }

    private static String domain(Schemas.Node node) {
        return (node.site() == null ? "" : node.site() + "/") + node.failureDomain();
    }

    private static String iscsi(Schemas.Node node) {
        return Boolean.TRUE.equals(node.witness()) ? "(witness)" : node.addresses().iscsi();
    }

    private static String state(Schemas.Node node) {
        return liveness(node) + (node.maintenanceUntil() == null ? "" : ", in maintenance");
    }

    private static String liveness(Schemas.Node node) {
        if (!node.up()) {
            return "down";
        }
        String state = !node.inTouch() ? "out of touch" : node.leader() ? "up, leads" : "up";
        return node.adminState().equals("ACTIVE")
                ? state
                : state + ", " + node.adminState().toLowerCase(Locale.ROOT);
    }

    /** Null if a device's part is unknown. */
    private static @Nullable Long sum(Schemas.Node node, Table.Cell<Schemas.Device, Long> bytes) {
        List<Long> parts = node.devices().stream().map(bytes::of).toList();
        return parts.contains(null) ? null : parts.stream().mapToLong(part -> part).sum();
    }

    public static String node(Schemas.Node node) {
        Schemas.Addresses a = node.addresses();
        Fields text = new Fields(13);
        text.add("node", node.id());
        text.add("state", state(node));
        text.add("incarnation", node.incarnation());
        text.add("role", Boolean.TRUE.equals(node.witness()) ? "witness" : null);
        text.add("site", node.site());
        text.add("domain", node.failureDomain());
        text.add("weight", node.weight());
        text.add("votes", node.voter() ? "yes" : "no");
        a.iscsiPortals().forEach(portal -> text.add("iscsi", portal));
        a.nvmePortals().forEach(portal -> text.add("nvme", portal));
        a.nvmeRdmaPortals().forEach(portal -> text.add("nvme/rdma", portal));
        text.add("data", a.data());
        text.add("liveness", a.liveness());
        text.add("raft", a.raft());
        text.add("api", a.api());
        if (node.links() != null) {
            node.links().forEach(link -> text.add("link", link(link)));
        }
        text.format("groups", "leads %s, member of %s", node.primaries(), node.replicas());
        text.add("volumes", "owns " + node.volumes());
        text.append(left(node) + "\n");
        var table =
                Table.of(node.devices())
                        .column("DEVICE", Schemas.Device::id)
                        .column("DIRECTORY", Schemas.Device::directory)
                        .size("USED", Schemas.Device::usedBytes)
                        .size("CAPACITY", Schemas.Device::capacityBytes)
                        .size("FILE SYSTEM USED", Schemas.Device::fileSystemUsedBytes)
                        .size("FREE", Schemas.Device::fileSystemFreeBytes)
                        .column("CLASS", Schemas.Device::deviceClass)
                        .column("STATE", device -> deviceState(device) + index(device));
        return text + table.render() + DiskText.table(node.devices());
    }

    private static String index(Schemas.Device device) {
        return device.indexDirectory() == null ? "" : ", index in " + device.indexDirectory();
    }

    private static String link(Schemas.DataLink link) {
        return "to node "
                + link.to()
                + ": "
                + link.transport()
                + (link.medium() == null ? "" : " over " + link.medium())
                + (link.reason() == null ? "" : " (" + link.reason() + ")")
                + (link.fallbacks() == 0 ? "" : ", fallbacks to tcp: " + link.fallbacks());
    }

    /**
     * The groups and volumes that still have to move to or from a node; empty if there are none.
     */
    public static String left(Schemas.Node node) {
        Fields text = new Fields(13);
        int coming = node.planned() + node.leaving() - node.replicas();
        text.format(
                "to sync",
                "%s replicas, which are missing or out of date on this node",
                coming > 0 ? coming : null);
        boolean hasFragments = Boolean.TRUE.equals(node.fragments());
        boolean isEmpty = node.replicas() + node.planned() + node.volumes() == 0 && !hasFragments;
        if (!node.adminState().equals("DRAINING")) {
            text.format(
                    "to move",
                    "%s replicas, to other nodes",
                    node.leaving() > 0 ? node.leaving() : null);
        } else if (isEmpty && node.voter()) {
            String advice = node.up() ? "keep it running" : "wait";
            text.add("to move", "its Raft vote; " + advice + " until the vote has moved");
        } else if (isEmpty) {
            text.add("to move", "nothing: it is empty, and can be stopped and removed");
        } else {
            String rest =
                    (hasFragments ? "fragments, " : "")
                            + size(sum(node, Schemas.Device::usedBytes));
            text.format(
                    "to move",
                    "%s replicas, %s volumes, %s still on its devices",
                    node.replicas(),
                    node.volumes(),
                    rest);
        }
        return text.add("obstacle", node.obstacle()).toString();
    }

    private static String deviceState(Schemas.Device device) {
        if (device.failure() != null) {
            return (Boolean.TRUE.equals(device.foreign()) ? "foreign: " : "failed: ")
                    + device.failure();
        }
        Boolean writable = device.writable();
        if (writable == null) {
            return "unknown";
        }
        if (Boolean.TRUE.equals(device.draining())) {
            Integer left = device.replicas();
            if (left != null && left > 0) {
                return "draining, " + left + " replicas left";
            }
            return Boolean.TRUE.equals(device.fragments()) ? "draining, fragments left" : "drained";
        }
        Long former = device.formerLayoutBytes();
        return (!writable
                        ? "full"
                        : Boolean.TRUE.equals(device.nearlyFull()) ? "nearly full" : "ok")
                + (former == null || former == 0
                        ? ""
                        : ", " + ByteSize.format(former) + " to move to the new layout");
    }

    private static String volumes(List<Schemas.Volume> volumes) {
        return withRoles(withSizes(volumes));
    }

    /**
     * @param usage by id
     */
    public static String volumes(
            List<Schemas.Volume> volumes, Map<Long, Schemas.VolumeUsage> usage) {
        return withRoles(VolumeText.addUsage(withSizes(volumes), volume -> usage.get(volume.id())));
    }

    private static Table<Schemas.Volume> withSizes(List<Schemas.Volume> volumes) {
        return Table.of(volumes)
                .column("VOLUME", Schemas.Volume::name)
                .size("SIZE", Schemas.Volume::bytes);
    }

    private static String withRoles(Table<Schemas.Volume> table) {
        return table.column("HEALTH", volume -> word(volume.health()))
                .column("OWNER", volume -> "node " + volume.owner())
                .column("POOL", Schemas.Volume::pool)
                .column("CHUNKS", Schemas.Volume::chunks)
                .column("MAPPED TO", StatusText::mappedTo)
                .render();
    }

    private static String mappedTo(Schemas.Volume volume) {
        if (volume.anyHostLun() != null) {
            return "any host, LUN " + volume.anyHostLun() + mode(volume.anyHostReadOnly(), null);
        }
        int hosts = volume.mappings().size();
        return hosts == 0 ? "no host" : hosts + (hosts == 1 ? " host" : " hosts");
    }

    /**
     * @param json the volume with the figures of its usage
     */
    public static String volume(Schemas.Volume volume, JsonNode json) {
        Fields text = new Fields(13);
        text.add("volume", volume.name());
        text.add("id", volume.id());
        text.add("identity", volume.identity());
        text.format("size", "%s (%s bytes)", size(volume.bytes()), volume.bytes());
        Long used = volume.usedBytes();
        text.format("used", "%s, without redundancy", used == null ? null : size(used));
        if (json.has("dataBytes")) {
            long data = json.path("dataBytes").asLong();
            text.format(
                    "own data",
                    "%s; it shares the rest with its source",
                    volume.origin() == null || Objects.equals(used, data) ? null : size(data));
            text.add("snapshots", size(json.path("snapshotBytes").asLong()) + " more");
        }
        text.format("blocks", "%s bytes, physical 4096", volume.logicalBlockBytes());
        text.add("pool", volume.pool());
        text.add("health", word(volume.health()));
        text.format("owner", "node %s, access epoch %s", volume.owner(), volume.accessEpoch());
        text.add("mapped to", mappedTo(volume));
        text.add("labels", VolumeText.labels(volume.labels()));
        text.add("encrypted", Boolean.TRUE.equals(volume.encrypted()) ? "yes" : null);
        text.format("durability", "%s, on the disks after a flush", volume.durability());
        text.add("limits", VolumeText.qos(volume.qos()));
        text.add(
                "priority",
                volume.priority() == null ? null : VolumeText.priority(volume.priority()));
        text.format("standby", "of mirror %s; hosts see it after a failover", volume.standbyOf());
        text.format(
                "imported",
                "up to %s; no host can use it until the import is complete, see 'ashlar volume import'",
                volume.imported() == null ? null : size(volume.imported()));
        text.format(
                "refused",
                "%s late parts of commands; see 'ashlar volume fence-proof'",
                volume.refused());
        Schemas.Reservations reservations = volume.reservations();
        text.add("reserved", reservations == null ? null : reserved(reservations));
        text.format(
                "writable",
                "no, by %s; see 'ashlar volume clear-protection'",
                volume.writeProtectedBy());
        text.format("chunks", "%s of %s", volume.chunks(), size((long) volume.chunkBytes()));
        var primaries =
                Table.of(volume.primaries().entrySet())
                        .column("NODE", Map.Entry::getKey)
                        .column("PRIMARY OF CHUNKS", Map.Entry::getValue)
                        .column("SHARE", each -> percent(each.getValue(), volume.chunks()));
        return text
                + "\n"
                + primaries.render()
                + mappings(volume.mappings()).asParagraph()
                + (reservations == null ? "" : registrants(reservations.registrants()));
    }

    private static String percent(long part, long whole) {
        return Words.decimal(100.0 * part / whole, 1) + " %";
    }

    private static String registrants(List<Schemas.Registrant> registrants) {
        return Table.of(registrants)
                .column("REGISTERED", Schemas.Registrant::initiatorPort)
                .column("BY NODE", Schemas.Registrant::node)
                .column("KEY", Schemas.Registrant::key)
                .asParagraph();
    }

    private static String reserved(Schemas.Reservations reservations) {
        if (reservations.legacyNode() != null) {
            return "by a session with node " + reservations.legacyNode() + " (RESERVE)";
        }
        if (reservations.type() == null) {
            return "no";
        }
        Schemas.Registrant holder = reservations.holder();
        return reservations.type()
                + (holder == null
                        ? ""
                        : ", by " + holder.initiatorPort() + " by node " + holder.node());
    }

    private static Table<Schemas.Mapping> mappings(List<Schemas.Mapping> mappings) {
        return Table.of(mappings)
                .column("HOST", Schemas.Mapping::host)
                .column("VOLUME", Schemas.Mapping::volume)
                .column("LUN", StatusText::lun)
                .column("GROUP", Schemas.Mapping::group);
    }

    private static String lun(Schemas.Mapping mapping) {
        return mapping.lun() + mode(mapping.readOnly(), mapping.exclusive());
    }

    /** Follows a mapping's LUN; empty for the default mode. */
    static String mode(@Nullable Boolean readOnly, @Nullable Boolean exclusive) {
        return (Boolean.TRUE.equals(readOnly) ? ", read-only" : "")
                + (Boolean.TRUE.equals(exclusive) ? ", exclusive" : "");
    }

    public static String pools(List<Schemas.Pool> pools) {
        return Table.of(pools)
                        .column("POOL", Schemas.Pool::name)
                        .column("GROUPS", Schemas.Pool::placementGroups)
                        .column("REPLICAS", Schemas.Pool::replicas)
                        .column("IN SYNC MIN", Schemas.Pool::inSyncMin)
                        .column("COMPRESSION", Schemas.Pool::compression)
                        .column("VOLUMES", Schemas.Pool::volumes)
                        .column("LIMITS", pool -> VolumeText.qos(pool.qos()))
                        .render()
                + pools.stream()
                        .map(pool -> layout(pool) + coding(pool) + latency(pool))
                        .collect(Collectors.joining());
    }

    private static String latency(Schemas.Pool pool) {
        return pool.latencyTargetMicros() == null
                ? ""
                : "pool "
                        + pool.name()
                        + " has "
                        + VolumeText.latencyTarget(pool.latencyTargetMicros())
                        + "\n";
    }

    private static String layout(Schemas.Pool pool) {
        Schemas.PoolLayout layout = pool.layout();
        if (layout == null) {
            return "";
        }
        return "pool "
                + pool.name()
                + " has its replicas on "
                + Objects.requireNonNullElse(layout.deviceClass(), "any")
                + " devices"
                + (layout.sites().isEmpty() ? "" : " in " + String.join(" and ", layout.sites()))
                + (layout.fragmentClass() == null
                        ? ""
                        : ", and its fragments on " + layout.fragmentClass() + " devices")
                + (layout.misplacedGroups() == 0
                        ? ""
                        : "; %s of %s groups have yet to move"
                                .formatted(layout.misplacedGroups(), pool.placementGroups()))
                + "\n";
    }

    private static String coding(Schemas.Pool pool) {
        Schemas.PoolCoding coding = pool.coding();
        if (coding == null) {
            return "";
        }
        return "pool "
                + pool.name()
                + (coding.code() == null
                        ? " is being decoded"
                        : " encodes data as %s when it is unchanged for %s"
                                .formatted(coding.code(), TimeSpan.format(coding.coldSeconds())))
                + (coding.groupsLeft() == 0
                        ? ""
                        : "; %s of %s groups have yet to adapt their stripes"
                                .formatted(coding.groupsLeft(), pool.placementGroups()))
                + "\n";
    }

    public static String hosts(List<Schemas.Host> hosts) {
        return Table.of(hosts)
                .column(
                        "HOST",
                        h -> h.name() + (Boolean.TRUE.equals(h.fenced()) ? " (fenced)" : ""))
                .column("CHAP", h -> chap(h.chap()))
                .column(
                        "VOLUMES",
                        h -> Words.list(h.mappings(), m -> m.volume() + " (LUN " + lun(m) + ")"))
                .render();
    }

    public static String host(Schemas.Host host) {
        return "host  "
                + host.name()
                + (host.project() == null ? "" : ", in project " + host.project())
                + (host.site() == null ? "" : ", in site " + host.site())
                + (Boolean.TRUE.equals(host.fenced())
                        ? " (fenced: it has no access to any volume)"
                        : "")
                + "\nCHAP  "
                + chap(host.chap())
                + (host.nqns() == null || host.nqns().isEmpty()
                        ? ""
                        : "\nNVMe  " + String.join(", ", host.nqns()))
                + nvmeKeys(host)
                + "\n\n"
                + mappings(host.mappings()).render();
    }

    private static String nvmeKeys(Schemas.Host host) {
        List<String> keys = new ArrayList<>();
        if (host.dhchap() != null && host.dhchap() != Schemas.Chap.NONE) {
            keys.add(chap(host.dhchap()) + " DH-HMAC-CHAP");
        }
        if (Boolean.TRUE.equals(host.tls())) {
            keys.add("TLS");
        }
        return keys.isEmpty() ? "" : "\nkeys  " + String.join(", ", keys);
    }

    private static String chap(Schemas.@Nullable Chap chap) {
        return switch (chap) {
            case null -> "unknown";
            case NONE -> "none";
            case ONE_WAY -> "one-way";
            case MUTUAL -> "mutual";
        };
    }

    static String word(Schemas.@Nullable Health health) {
        return health == null ? "unknown" : health.name().toLowerCase(Locale.ROOT);
    }
}
