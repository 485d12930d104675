package io.ashlar.metadata.recovery;

import io.ashlar.common.DeviceId;
import io.ashlar.common.NodeId;
import io.ashlar.metadata.state.StateExport;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * The options of {@code ashlar recovery start}. A node or a device is named by its id.
 *
 * @param lost nodes and devices
 * @param keep a node or a device, whose history continues if there are two
 * @param acceptedLosses the names of the volumes that may lose data
 * @param acceptsOldState whether administrative changes may be undone
 * @param backup used if the nodes have no newer state
 */
public record Choices(
        Set<String> lost,
        Optional<String> keep,
        Set<String> acceptedLosses,
        boolean acceptsOldState,
        Optional<StateExport> backup) {

    public boolean isLost(NodeId node) {
        return lost.contains(nameOf(node));
    }

    boolean isLost(DeviceId device) {
        return lost.contains(device.toString());
    }

    boolean keeps(NodeId node, DeviceId device) {
        return keep.filter(name -> name.equals(nameOf(node)) || name.equals(device.toString()))
                .isPresent();
    }

    /**
     * The option that consents to a loss in these volumes; empty if it is given. An accepted name
     * that ends with an asterisk stands for all that begin like it.
     */
    public static Optional<String> missingConsent(
            Collection<String> volumes, Set<String> accepted) {
        List<String> prefixes =
                accepted.stream()
                        .filter(name -> name.endsWith("*"))
                        .map(name -> name.replace("*", ""))
                        .toList();
        return volumes.stream()
                        .allMatch(name ->
                                accepted.contains(name)
                                        || prefixes.stream().anyMatch(name::startsWith))
                ? Optional.empty()
                : Optional.of("--accept-loss " + String.join(",", volumes).replace("*", "'*'"));
    }

    static String nameOf(NodeId node) {
        return Integer.toString(node.value());
    }
}
