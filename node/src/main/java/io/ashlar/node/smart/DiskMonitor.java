package io.ashlar.node.smart;

import io.ashlar.api.Schemas;
import io.ashlar.common.DeviceId;
import io.ashlar.common.Reason;
import io.ashlar.common.files.DurableFile;
import io.ashlar.control.checks.DiskChecks;
import io.ashlar.control.core.LocalDevice;
import io.ashlar.control.tasks.Task;
import io.ashlar.node.configuration.SmartSettings;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import tools.jackson.core.type.TypeReference;
import tools.jackson.databind.json.JsonMapper;

/**
 * Knows the disks of this node's devices, and drains failing ones if it is configured to. It saves
 * their identities, because a dead disk must be found when it no longer answers. Thread-safe.
 */
public final class DiskMonitor {
    private static final Logger LOG = LoggerFactory.getLogger(DiskMonitor.class);
    private static final Duration PERIOD = Duration.ofSeconds(10);

    /**
     * @param wasDrained whether a drain was started, so that one which the operator has ended stays
     *     ended
     */
    record Known(List<Schemas.Disk> disks, boolean wasDrained) {}

    private final Path file;
    private final Supplier<List<LocalDevice>> devices;
    private final SmartReports reports;
    private final Predicate<DeviceId> drain;
    private volatile Map<UUID, Known> known;

    /**
     * @param drain starts the drain of a device, and returns whether it did
     */
    public DiskMonitor(
            SmartSettings settings,
            Path metadataDirectory,
            Supplier<List<LocalDevice>> devices,
            Predicate<DeviceId> drain) {
        this.file = metadataDirectory.resolve("disks.json");
        this.devices = devices;
        this.reports = new SmartReports(settings.directory());
        this.drain = settings.drainsFailing() ? drain : _ -> false;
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
        Known found = known.get(device.value());
        return found == null ? List.of() : found.disks();
    }

    private void refresh() {
        Map<UUID, Known> next = new TreeMap<>();
        for (LocalDevice device : devices.get()) {
            Known former = known.getOrDefault(device.id().value(), new Known(List.of(), false));
            // A failed disk may hang, or another one may be mounted in its place.
            boolean works = device.device().filter(open -> open.failure().isEmpty()).isPresent();
            next.put(device.id().value(), works ? examine(device, former) : former);
        }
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

    private Known examine(LocalDevice device, Known former) {
        try {
            List<Schemas.Disk> data = reports.of(device.directory());
            Set<Schemas.Disk> all = new LinkedHashSet<>(data);
            if (device.indexDirectory().isPresent()) {
                all.addAll(reports.of(device.indexDirectory().get()));
            }
            boolean isFailing =
                    data.stream().anyMatch(disk -> disk.status().equals(DiskChecks.FAILING));
            boolean drains = isFailing && !former.wasDrained() && drain.test(device.id());
            if (drains) {
                LOG.warn("draining device {}, because its disk predicts its failure", device.id());
            }
            return new Known(List.copyOf(all), former.wasDrained() || drains);
        } catch (IOException e) {
            LOG.debug("the disks of {} are unknown", device.directory(), e);
            return former;
        }
    }
}
