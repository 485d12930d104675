package io.ashlar.control.views;

import io.ashlar.api.Schemas;
import io.ashlar.common.DeviceId;
import io.ashlar.common.data.DeviceClass;
import io.ashlar.metadata.cluster.NodeRecord;
import io.ashlar.metadata.cluster.PgConfig;
import io.ashlar.metadata.cluster.Pool;
import io.ashlar.metadata.cluster.PoolLayout;
import io.ashlar.metadata.state.ControlState;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Sites, device classes and pools' layouts as the API shows them. */
public final class LayoutViews {
    private LayoutViews() {}

    /** Null for none. */
    public static @Nullable String site(String name) {
        return name.isEmpty() ? null : name;
    }

    public static @Nullable String classOf(@Nullable NodeRecord node, DeviceId device) {
        return node == null ? null : text(node.classOf(device));
    }

    private static @Nullable String text(Optional<DeviceClass> deviceClass) {
        return deviceClass.map(DeviceClass::text).orElse(null);
    }

    /** Null if the pool may use any node and device. */
    static Schemas.@Nullable PoolLayout of(ControlState state, Pool pool) {
        PoolLayout layout = pool.layout();
        return layout.equals(PoolLayout.ANY)
                ? null
                : new Schemas.PoolLayout(
                        layout.sites(),
                        text(layout.deviceClass()),
                        text(layout.fragmentClass()),
                        (int)
                                state.groupsOf(pool.id()).stream()
                                        .filter(group -> isMisplaced(state, pool, group))
                                        .count());
    }

    private static boolean isMisplaced(ControlState state, Pool pool, PgConfig group) {
        return !pool.layout().isMetBy(group.members().keySet(), pool.replicas(), state.nodes())
                || group.members().values().stream()
                        .anyMatch(member -> {
                            NodeRecord node = state.nodes().get(member.node());
                            return node != null
                                    && !pool.layout().acceptsClassOf(node, member.device());
                        });
    }
}
