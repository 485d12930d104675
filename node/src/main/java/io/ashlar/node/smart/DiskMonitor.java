package io.ashlar.node.smart;

import io.ashlar.api.Schemas;
import io.ashlar.common.DeviceId;
import io.ashlar.common.NodeId;
import io.ashlar.common.Reason;
import io.ashlar.common.files.DurableFile;
import io.ashlar.control.checks.DiskChecks;
import io.ashlar.control.core.ControlAccess;
import io.ashlar.control.core.ControlException;
import io.ashlar.control.core.LocalDevice;
import io.ashlar.control.tasks.Task;
import io.ashlar.metadata.state.ControlState;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import tools.jackson.core.type.TypeReference;
import tools.jackson.databind.json.JsonMapper;

/**
 * Tracks the disks of this node's devices, and drains failing ones if it is configured to. It saves
 * their identities and verdicts, because a dead disk must be found when it no longer answers.
 * Thread-safe.
 */
public final class DiskMonitor {
    private static final Logger LOG = LoggerFactory.getLogger(DiskMonitor.class);
    private static final Duration PERIOD = Duration.ofSeconds(10);

    /**
     * @param wasDrained whether a drain was started, so that one which the operator has ended stays
     *     ended
     * @param isDraining whether this class has requested a drain that has not been ended
     */
    record Known(List<Schemas.Disk> disks, boolean wasDrained, @Nullable Boolean isDraining) {
        static final Known NOTHING = new Known(List.of(), false, false);

        boolean hasDrain() {
            return Boolean.TRUE.equals(isDraining);
        }

        boolean hasProblem() {
            return disks.stream().anyMatch(disk -> DiskMemory.severity(disk) > 0);
        }
    }

    private final Path file;
    private final Supplier<List<LocalDevice>> devices;
    private final Predicate<DeviceId> isSlow;
    private final SmartReports reports;
    private final boolean drainsFailing;
    private final ControlAccess control;
    private final FailingDiskDrain drain;

    /** For each drain that waits its turn, the other drains that were last logged. */
    private final Map<DeviceId, Map<DeviceId, NodeId>> awaited = new HashMap<>();

    private volatile Map<UUID, Known> known;
    private volatile Map<DeviceId, String> blocked = Map.of();

    /** The working devices whose data, and not only whose index, is on a failing disk. */
    private volatile Set<DeviceId> failing = Set.of();

    public DiskMonitor(
            SmartReports reports,
            boolean drainsFailing,
            Path metadataDirectory,
            Supplier<List<LocalDevice>> devices,
            Predicate<DeviceId> isSlow,
            NodeId self,
            ControlAccess control) {
        this.file = metadataDirectory.resolve("disks.json");
        this.devices = devices;
        this.isSlow = isSlow;
        this.reports = reports;
        this.drainsFailing = drainsFailing;
        this.control = control;
        this.drain = new FailingDiskDrain(self, control);
        this.known = load(file);
    }

    private static Map<UUID, Known> load(Path file) {
        try {
            return Map.copyOf(
                    JsonMapper.shared()
                            .readValue(
                                    Files.readAllBytes(file),
                                    new TypeReference<Map<UUID, Known>>() {}));
        } catch (IOException | RuntimeException _) {
            return Map.of();
        }
    }

    public Task task() {
        return Task.every("disk monitor", PERIOD, this::refresh);
    }

    public List<Schemas.Disk> disks(DeviceId device) {
        return knownOf(device).disks();
    }

    /** Whether new replicas should go to other devices, because this one is due to be drained. */
    public boolean isAvoided(DeviceId device) {
        return drainsFailing && failing.contains(device);
    }

    /**
     * The devices to which no replicas may move: worn and failing ones during an automatic drain,
     * and otherwise failing ones, unless there are no others.
     */
    public Set<DeviceId> unfitForDrain() {
        if (!drainsFailing) {
            return Set.of();
        }
        ControlState state = control.newest();
        List<DeviceId> all =
                devices.get().stream().filter(DiskMonitor::works).map(LocalDevice::id).toList();
        if (all.stream()
                .anyMatch(id ->
                        knownOf(id).hasDrain()
                                && FailingDiskDrain.unfinished(state).containsKey(id))) {
            return all.stream().filter(id -> knownOf(id).hasProblem()).collect(Collectors.toSet());
        }
        Set<DeviceId> avoided = failing;
        return all.stream().allMatch(id -> avoided.contains(id) || drain.isDraining(state, id))
                ? Set.of()
                : avoided;
    }

    /** The reason for each automatic drain that cannot start without the operator. */
    public Map<DeviceId, String> blockedDrains() {
        return blocked;
    }

    private Known knownOf(DeviceId device) {
        return known.getOrDefault(device.value(), Known.NOTHING);
    }

    void refresh() {
        List<LocalDevice> all = devices.get();
        Map<UUID, Known> next = new TreeMap<>();
        Set<DeviceId> nowFailing = new HashSet<>();
        for (LocalDevice device : all) {
            // A failed disk may hang, or another one may be mounted in its place.
            next.put(
                    device.id().value(),
                    works(device) ? examine(device, nowFailing) : knownOf(device.id()));
        }
        failing = nowFailing;
        save(next);
        if (all.stream().noneMatch(this::isDue)
                && known.values().stream().noneMatch(Known::hasDrain)) {
            blocked = Map.of();
        } else if (control.isInTouch()) {
            try {
                advanceDrains(all);
            } catch (ControlException e) {
                LOG.debug("failing disks are not drained until there is a leader", e);
            }
        }
    }

    private static boolean works(LocalDevice device) {
        return device.device().filter(open -> open.failure().isEmpty()).isPresent();
    }

    private Known examine(LocalDevice device, Set<DeviceId> nowFailing) {
        Known former = knownOf(device.id());
        List<Reading> data = read(device.directory());
        Map<String, Reading> byName = new LinkedHashMap<>();
        data.forEach(each -> byName.put(each.disk().name(), each));
        Set<String> dataDisks = Set.copyOf(byName.keySet());
        device.indexDirectory()
                .ifPresent(index ->
                        read(index).forEach(each -> byName.putIfAbsent(each.disk().name(), each)));
        List<Schemas.Disk> disks =
                DiskMemory.update(
                        former.disks(), List.copyOf(byName.values()), control.env().now());
        if (disks.stream()
                .anyMatch(disk ->
                        disk.status().equals(DiskChecks.FAILING)
                                && dataDisks.contains(disk.name()))) {
            nowFailing.add(device.id());
        }
        return new Known(disks, former.wasDrained(), former.hasDrain());
    }

    private List<Reading> read(Path directory) {
        try {
            return reports.of(directory);
        } catch (IOException e) {
            LOG.debug("the disks of {} are unknown", directory, e);
            return List.of();
        }
    }

    private boolean isDue(LocalDevice device) {
        return isAvoided(device.id()) && !knownOf(device.id()).wasDrained();
    }

    private void advanceDrains(List<LocalDevice> all) {
        ControlState state = control.current();
        for (LocalDevice device : all) {
            noteProgress(state, device.id());
        }
        List<LocalDevice> healthy =
                all.stream()
                        .filter(each ->
                                works(each)
                                        && !isSlow.test(each.id())
                                        && !knownOf(each.id()).hasProblem())
                        .toList();
        Map<DeviceId, String> obstacles = new TreeMap<>();
        for (LocalDevice device : all.stream().filter(this::isDue).toList()) {
            Optional<String> obstacle = drain.obstacle(state, device, healthy);
            if (obstacle.isPresent()) {
                obstacles.put(device.id(), obstacle.get());
            } else {
                state = startInTurn(state, device.id());
            }
        }
        blocked = obstacles;
    }

    /** Returns the state afterwards. */
    private ControlState startInTurn(ControlState state, DeviceId device) {
        Map<DeviceId, NodeId> others = FailingDiskDrain.unfinished(state);
        if (!others.isEmpty()) {
            if (!others.equals(awaited.put(device, others))) {
                LOG.warn(
                        "the disk of device {} predicts its failure; its drain waits for these devices and nodes: {}",
                        device,
                        others);
            }
            return state;
        }
        // Saved first, so that the drain never runs without its limit to healthy disks.
        save(device, false, true);
        ControlState after = drain.start(device);
        noteProgress(after, device);
        if (knownOf(device).wasDrained()) {
            LOG.warn("draining device {}, because its disk predicts its failure", device);
        }
        return after;
    }

    private void noteProgress(ControlState state, DeviceId device) {
        Known former = knownOf(device);
        if (former.hasDrain() || isAvoided(device)) {
            boolean isDraining = drain.isDraining(state, device);
            save(device, former.wasDrained() || isDraining, former.hasDrain() && isDraining);
        }
    }

    private void save(DeviceId device, boolean wasDrained, boolean isDraining) {
        Map<UUID, Known> next = new TreeMap<>(known);
        next.put(device.value(), new Known(disks(device), wasDrained, isDraining));
        save(next);
    }

    private void save(Map<UUID, Known> next) {
        if (!next.equals(known) && !next.isEmpty()) {
            known = next;
            try {
                DurableFile.write(
                        file, JsonMapper.shared().writeValueAsBytes(next), DurableFile.PRIVATE);
            } catch (IOException e) {
                LOG.warn("cannot save the identities of the disks in {}: {}", file, Reason.of(e));
            }
        }
    }
}
