package io.ashlar.control.cluster;

import io.ashlar.api.Schemas;
import io.ashlar.common.data.DeviceClass;
import io.ashlar.control.core.ControlException;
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
}
