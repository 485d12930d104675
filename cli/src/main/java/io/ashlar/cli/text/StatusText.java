package io.ashlar.cli.text;

import io.ashlar.api.Schemas;
import io.ashlar.cli.common.TimeSpan;
import io.ashlar.common.ByteSize;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Formats status, nodes, volumes, pools and hosts. */
public final class StatusText {
    /** The most volumes that the status lists. */
    private static final int VOLUMES_MAX = 20;

    private StatusText() {}

    public static String status(Schemas.Status status) {
        Schemas.Groups groups = status.placementGroups();
        StringBuilder text = new StringBuilder();
        text.append("cluster   ").append(status.cluster()).append('\n');
        text.append("health    ").append(health(status));
        if (!status.inTouch()) {
            text.append(" (node ")
                    .append(status.respondent())
                    .append(" has no contact with a leader; what follows may be stale)");
        }
        text.append('\n');
        text.append("target    ").append(status.target()).append('\n');
        if (status.subsystemNqn() != null) {
            text.append("subsystem ").append(status.subsystemNqn()).append('\n');
        }
        text.append("leader    ")
                .append(status.leader() == null ? "none known" : "node " + status.leader())
                .append(", term ")
                .append(status.term())
                .append('\n');
        if (status.failoverTimers() != null) {
            text.append("failover  ").append(status.failoverTimers()).append(" timers\n");
        }
        text.append("groups    ")
                .append(groups.total())
                .append(": ")
                .append(groups.healthy())
                .append(" healthy, ")
                .append(groups.degraded())
                .append(" degraded, ")
                .append(groups.unavailable())
                .append(" unavailable\n");
        groups.reasons()
                .forEach((reason, count) ->
                        text.append("          ")
                                .append(count)
                                .append(": ")
                                .append(reason)
                                .append('\n'));
        text.append(copying(status.copying()));
        text.append("space     ")
                .append(ByteSize.format(status.space().usedBytes()))
                .append(" used of ")
                .append(ByteSize.format(status.space().capacityBytes()))
                .append(", all copies counted\n");
        text.append(fileSystems(status.nodes()));
        text.append(UpgradeText.summary(status));
        status.warnings()
                .forEach(warning -> text.append("WARNING   ").append(warning).append('\n'));
        if (status.health() != Schemas.Health.HEALTHY
                || !status.warnings().isEmpty()
                || !codes(status).isEmpty()) {
            text.append("          'ashlar health' explains the effects and remedies\n");
        }
        if (status.jobs() != null) {
            status.jobs().forEach(job -> text.append("job       ").append(JobText.line(job)));
        }
        text.append('\n');
        text.append(nodes(status.nodes()));
        for (Schemas.Node node : status.nodes()) {
            String left = left(node);
            if (!left.isEmpty()) {
                text.append("\nnode ").append(node.id()).append('\n').append(left);
            }
        }
        if (!status.volumes().isEmpty()) {
            text.append('\n').append(atAGlance(status.volumes()));
        }
        return text.toString();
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

    private static String copying(Schemas.@Nullable Copying copying) {
        if (copying == null) {
            return "";
        }
        Long seconds = copying.secondsLeft();
        String pace =
                seconds == null
                        ? "no rate measured yet"
                        : "%s/s, about %s left"
                                .formatted(
                                        Progress.size(copying.bytesPerSecond()),
                                        Progress.time(seconds));
        return "copying   %s replicas, %s; %s\n"
                .formatted(copying.replicas(), Progress.size(copying.bytesLeft()), pace);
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
    private static String fileSystems(List<Schemas.Node> nodes) {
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
            return "";
        }
        return "          file systems: "
                + ByteSize.format(least)
                + " free, "
                + ByteSize.format(tightest.fileSystemUsedBytes())
                + " used on the fullest, "
                + (tightest.directory() == null ? "a device" : tightest.directory())
                + " of node "
                + where.id()
                + "\n";
    }

    /** One line for a live display. */
    public static String line(Schemas.Status status) {
        Schemas.Groups groups = status.placementGroups();
        String nodes =
                status.nodes().stream()
                        .map(n -> n.id() + (n.up() ? n.leader() ? " leads" : " up" : " DOWN"))
                        .collect(Collectors.joining(", "));
        return String.format(
                Locale.ROOT,
                "%s | nodes: %s | groups: %d healthy, %d degraded, %d unavailable | %s used",
                health(status),
                nodes,
                groups.healthy(),
                groups.degraded(),
                groups.unavailable(),
                ByteSize.format(status.space().usedBytes()));
    }

    public static String nodes(List<Schemas.Node> nodes) {
        Table table =
                new Table(
                        "NODE",
                        "STATE",
                        "VOTES",
                        "DOMAIN",
                        "WEIGHT",
                        "ISCSI",
                        "PRIMARIES",
                        "REPLICAS",
                        "VOLUMES",
                        "USED",
                        "CAPACITY");
        for (Schemas.Node node : nodes) {
            table.row(
                    node.id(),
                    state(node),
                    node.voter() ? "yes" : "no",
                    node.site() == null
                            ? node.failureDomain()
                            : node.site() + "/" + node.failureDomain(),
                    node.weight(),
                    Boolean.TRUE.equals(node.witness()) ? "(witness)" : node.addresses().iscsi(),
                    node.primaries(),
                    node.replicas(),
                    node.volumes(),
                    size(node.devices(), true),
                    size(node.devices(), false));
        }
        return table.render();
    }

    private static String state(Schemas.Node node) {
        if (!node.up()) {
            return "down";
        }
        String state = !node.inTouch() ? "out of touch" : node.leader() ? "up, leads" : "up";
        return node.adminState().equals("ACTIVE")
                ? state
                : state + ", " + node.adminState().toLowerCase(Locale.ROOT);
    }

    private static String size(@Nullable Long bytes) {
        return bytes == null ? "-" : ByteSize.format(bytes);
    }

    private static String size(List<Schemas.Device> devices, boolean used) {
        long bytes = 0;
        for (Schemas.Device device : devices) {
            Long part = used ? device.usedBytes() : device.capacityBytes();
            if (part == null) {
                return "-";
            }
            bytes += part;
        }
        return ByteSize.format(bytes);
    }

    public static String node(Schemas.Node node) {
        Schemas.Addresses a = node.addresses();
        StringBuilder text = new StringBuilder();
        text.append("node         ").append(node.id()).append('\n');
        text.append("state        ").append(state(node)).append('\n');
        text.append("incarnation  ").append(node.incarnation()).append('\n');
        if (Boolean.TRUE.equals(node.witness())) {
            text.append("role         witness\n");
        }
        if (node.site() != null) {
            text.append("site         ").append(node.site()).append('\n');
        }
        text.append("domain       ").append(node.failureDomain()).append('\n');
        text.append("weight       ").append(node.weight()).append('\n');
        text.append("votes        ").append(node.voter() ? "yes" : "no").append('\n');
        a.iscsiPortals()
                .forEach(portal -> text.append("iscsi        ").append(portal).append('\n'));
        a.nvmePortals().forEach(portal -> text.append("nvme         ").append(portal).append('\n'));
        a.nvmeRdmaPortals()
                .forEach(portal -> text.append("nvme/rdma    ").append(portal).append('\n'));
        text.append("data         ").append(a.data()).append('\n');
        text.append("liveness     ").append(a.liveness()).append('\n');
        text.append("raft         ").append(a.raft()).append('\n');
        text.append("api          ").append(a.api()).append('\n');
        if (node.links() != null) {
            node.links()
                    .forEach(link -> text.append("link         ").append(link(link)).append('\n'));
        }
        text.append("groups       leads ")
                .append(node.primaries())
                .append(", member of ")
                .append(node.replicas())
                .append('\n');
        text.append("volumes      owns ").append(node.volumes()).append('\n');
        text.append(left(node)).append('\n');
        Table table =
                new Table(
                        "DEVICE", "USED", "CAPACITY", "FILE SYSTEM USED", "FREE", "CLASS", "STATE");
        for (Schemas.Device device : node.devices()) {
            table.row(
                    device.id(),
                    size(List.of(device), true),
                    size(List.of(device), false),
                    size(device.fileSystemUsedBytes()),
                    size(device.fileSystemFreeBytes()),
                    Objects.requireNonNullElse(device.deviceClass(), "-"),
                    deviceState(device)
                            + (device.indexDirectory() == null
                                    ? ""
                                    : ", index in " + device.indexDirectory()));
        }
        return text.append(table.render()).append(DiskText.table(node.devices())).toString();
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
        StringBuilder text = new StringBuilder();
        int coming = node.planned() + node.leaving() - node.replicas();
        if (coming > 0) {
            text.append("to come      ").append(coming).append(" groups\n");
        }
        boolean isEmpty =
                node.replicas() + node.planned() + node.volumes() == 0
                        && !Boolean.TRUE.equals(node.fragments());
        if (node.adminState().equals("DRAINING") && isEmpty && node.voter()) {
            text.append("to go        its Raft vote; keep it running until the vote has moved\n");
        } else if (node.adminState().equals("DRAINING") && isEmpty) {
            text.append("to go        nothing: it is empty, and can be stopped and removed\n");
        } else if (node.adminState().equals("DRAINING")) {
            text.append("to go        ")
                    .append(node.replicas())
                    .append(" groups, ")
                    .append(node.volumes())
                    .append(
                            Boolean.TRUE.equals(node.fragments())
                                    ? " volumes, fragments, "
                                    : " volumes, ")
                    .append(size(node.devices(), true))
                    .append(" still on its devices\n");
        } else if (node.leaving() > 0) {
            text.append("to go        ").append(node.leaving()).append(" groups\n");
        }
        if (node.obstacle() != null) {
            text.append("obstacle     ").append(node.obstacle()).append('\n');
        }
        return text.toString();
    }

    private static String deviceState(Schemas.Device device) {
        if (device.failure() != null) {
            return "failed: " + device.failure();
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

    public static String volumes(List<Schemas.Volume> volumes) {
        Table table =
                new Table("VOLUME", "SIZE", "HEALTH", "OWNER", "POOL", "CHUNKS", "ATTACHED BY");
        for (Schemas.Volume volume : volumes) {
            table.row(
                    volume.name(),
                    ByteSize.format(volume.bytes()),
                    word(volume.health()),
                    "node " + volume.owner(),
                    volume.pool(),
                    volume.chunks(),
                    attachedBy(volume));
        }
        return table.render();
    }

    private static String attachedBy(Schemas.Volume volume) {
        if (volume.anyHostLun() != null) {
            return "any host, LUN " + volume.anyHostLun() + mode(volume.anyHostReadOnly(), null);
        }
        int hosts = volume.mappings().size();
        return hosts == 0 ? "nobody" : hosts + (hosts == 1 ? " host" : " hosts");
    }

    public static String volume(Schemas.Volume volume) {
        StringBuilder text = new StringBuilder();
        text.append("volume       ").append(volume.name()).append('\n');
        text.append("id           ").append(volume.id()).append('\n');
        text.append("identity     ").append(volume.identity()).append('\n');
        text.append("size         ")
                .append(ByteSize.format(volume.bytes()))
                .append(" (")
                .append(volume.bytes())
                .append(" bytes)\n");
        if (volume.usedBytes() != null) {
            text.append("used         ")
                    .append(ByteSize.format(volume.usedBytes()))
                    .append(" at most, one copy counted\n");
        }
        text.append("blocks       ")
                .append(volume.logicalBlockBytes())
                .append(" bytes, physical 4096\n");
        text.append("pool         ").append(volume.pool()).append('\n');
        text.append("health       ").append(word(volume.health())).append('\n');
        text.append("owner        node ")
                .append(volume.owner())
                .append(", access epoch ")
                .append(volume.accessEpoch())
                .append('\n');
        text.append("attached by  ").append(attachedBy(volume)).append('\n');
        text.append("labels       ").append(VolumeText.labels(volume)).append('\n');
        if (Boolean.TRUE.equals(volume.encrypted())) {
            text.append("encrypted    yes\n");
        }
        if (volume.durability() != null) {
            text.append("durability   ")
                    .append(volume.durability())
                    .append(", on the disks after a flush\n");
        }
        text.append("limits       ").append(VolumeText.qos(volume.qos())).append('\n');
        if (volume.priority() != null) {
            text.append("priority     ")
                    .append(VolumeText.priority(volume.priority()))
                    .append('\n');
        }
        if (volume.standbyOf() != null) {
            text.append("standby      of mirror ")
                    .append(volume.standbyOf())
                    .append("; hosts see it after a failover\n");
        }
        if (volume.imported() != null) {
            text.append("imported     up to ")
                    .append(ByteSize.format(volume.imported()))
                    .append(
                            "; no host can use it until the import is complete, see 'ashlar volume import'\n");
        }
        if (volume.refused() != null) {
            text.append("refused      ")
                    .append(volume.refused())
                    .append(" late parts of commands; see 'ashlar volume fence-proof'\n");
        }
        if (volume.reservations() != null) {
            text.append("reserved     ").append(reserved(volume.reservations())).append('\n');
        }
        if (volume.writeProtectedBy() != null) {
            text.append("writable     no, by ")
                    .append(volume.writeProtectedBy())
                    .append("; see 'ashlar volume clear-protection'\n");
        }
        text.append("chunks       ")
                .append(volume.chunks())
                .append(" of ")
                .append(ByteSize.format(volume.chunkBytes()))
                .append("\n\n");
        Table table = new Table("NODE", "PRIMARY OF CHUNKS", "SHARE");
        for (Map.Entry<Integer, Long> entry : volume.primaries().entrySet()) {
            table.row(
                    entry.getKey(),
                    entry.getValue(),
                    String.format(
                            Locale.ROOT, "%.1f %%", 100.0 * entry.getValue() / volume.chunks()));
        }
        text.append(table.render());
        if (!volume.mappings().isEmpty()) {
            text.append('\n').append(mappings(volume.mappings()));
        }
        Schemas.Reservations reservations = volume.reservations();
        if (reservations != null && !reservations.registrants().isEmpty()) {
            text.append('\n').append(registrants(reservations.registrants()));
        }
        return text.toString();
    }

    private static String registrants(List<Schemas.Registrant> registrants) {
        Table table = new Table("REGISTERED", "BY NODE", "KEY");
        registrants.forEach(each -> table.row(each.initiatorPort(), each.node(), each.key()));
        return table.render();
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

    static String mappings(List<Schemas.Mapping> mappings) {
        Table table = new Table("HOST", "VOLUME", "LUN", "GROUP");
        mappings.forEach(m ->
                table.row(
                        m.host(),
                        m.volume(),
                        m.lun() + mode(m.readOnly(), m.exclusive()),
                        m.group() == null ? "-" : m.group()));
        return table.render();
    }

    /** Follows a mapping's LUN; empty for the default mode. */
    static String mode(@Nullable Boolean readOnly, @Nullable Boolean exclusive) {
        return (Boolean.TRUE.equals(readOnly) ? ", read-only" : "")
                + (Boolean.TRUE.equals(exclusive) ? ", exclusive" : "");
    }

    public static String pools(List<Schemas.Pool> pools) {
        Table table =
                new Table(
                        "POOL",
                        "GROUPS",
                        "COPIES",
                        "IN SYNC MIN",
                        "COMPRESSION",
                        "VOLUMES",
                        "LIMITS");
        for (Schemas.Pool pool : pools) {
            table.row(
                    pool.name(),
                    pool.placementGroups(),
                    pool.replicas(),
                    pool.inSyncMin(),
                    pool.compression(),
                    pool.volumes(),
                    VolumeText.qos(pool.qos()));
        }
        return table.render()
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
        Table table = new Table("HOST", "CHAP", "VOLUMES");
        for (Schemas.Host host : hosts) {
            table.row(
                    host.name() + (Boolean.TRUE.equals(host.fenced()) ? " (fenced)" : ""),
                    chap(host.chap()),
                    host.mappings().stream()
                            .map(m ->
                                    m.volume()
                                            + " (LUN "
                                            + m.lun()
                                            + mode(m.readOnly(), m.exclusive())
                                            + ")")
                            .collect(Collectors.joining(", ")));
        }
        return table.render();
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
                + mappings(host.mappings());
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
