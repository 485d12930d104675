package io.ashlar.control.cluster;

import io.ashlar.api.Schemas;
import io.ashlar.common.ByteSize;
import io.ashlar.common.data.DeviceClass;
import io.ashlar.control.core.ControlException;
import io.ashlar.metadata.cluster.Pool;
import io.ashlar.metadata.cluster.PoolLayout;
import io.ashlar.metadata.state.ControlState;
import io.ashlar.metadata.state.Topology;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;

/** The part of a request about a pool that concerns its sites and device classes. */
final class LayoutSettings {
    private LayoutSettings() {}

    /** A pool with one replica cannot span sites, and so does not by default. */
    static PoolLayout of(ControlState state, Schemas.CreatePool request) {
        List<String> usual =
                Objects.equals(request.replicas(), 1) ? List.of() : Topology.defaultSites(state);
        return new PoolLayout(
                request.sites() == null ? usual : sites(state, request.sites()),
                request.deviceClass() == null
                        ? Optional.empty()
                        : deviceClass(request.deviceClass(), "any"),
                Optional.empty());
    }

    static PoolLayout of(ControlState state, PoolLayout present, Schemas.PoolSettings wanted) {
        return new PoolLayout(
                wanted.sites() == null ? present.sites() : sites(state, wanted.sites()),
                wanted.deviceClass() == null
                        ? present.deviceClass()
                        : deviceClass(wanted.deviceClass(), "any"),
                wanted.fragmentClass() == null
                        ? present.fragmentClass()
                        : deviceClass(wanted.fragmentClass(), "same"));
    }

    private static List<String> sites(ControlState state, List<String> named) {
        Set<String> known = Topology.sites(state);
        for (String site : named) {
            if (site == null || !known.contains(site)) {
                throw ControlException.invalid(
                        "no server is in site '" + site + "'",
                        known.isEmpty()
                                ? "give the nodes their sites with 'ashlar node set --site'"
                                : "the sites are " + String.join(", ", known));
            }
        }
        return named;
    }

    /**
     * @param none the word for no class
     */
    static Optional<DeviceClass> deviceClass(String text, String none) {
        Optional<DeviceClass> named = DeviceClass.named(text);
        if (named.isEmpty() && !text.equals(none)) {
            throw ControlException.invalid(
                    "there is no device class '" + text + "'", "give nvme, ssd, hdd or " + none);
        }
        return named;
    }

    /**
     * Refuses to move a pool's replicas to a class that they would fill, which would stop its
     * writes.
     */
    static void checkSpace(Pool pool, PoolLayout wanted, Schemas.Capacity capacity) {
        String name = wanted.deviceClass().map(DeviceClass::text).orElse("");
        long needed =
                capacity.pools().stream()
                        .filter(each -> each.name().equals(pool.name()))
                        .mapToLong(PoolOperations::replicatedBytes)
                        .sum();
        for (Schemas.ClassCapacity each :
                Objects.requireNonNullElse(
                        capacity.deviceClasses(), List.<Schemas.ClassCapacity>of())) {
            // A pool without a class may be what uses these devices now.
            long free =
                    each.leftBytes()
                            + (pool.layout().deviceClass().isEmpty() ? each.usedBytes() : 0);
            if (each.name().equals(name) && needed > free) {
                throw ControlException.conflict(
                        "no_space",
                        "the replicas need %s, and the %s devices have room for %s"
                                .formatted(ByteSize.format(needed), name, ByteSize.format(free)),
                        "add such disks first; 'ashlar capacity' shows what is left");
            }
        }
    }
}
