package io.ashlar.csi.model;

import io.ashlar.common.InitiatorName;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * A Kubernetes node. Its initiator names come from its name, because cloned machines share the ones
 * in {@code /etc}.
 *
 * @param name shortened if the id would otherwise exceed the specification's 128 bytes
 */
public record NodeId(String name) {
    private static final String PREFIX = "node:";
    private static final Pattern NAME = Pattern.compile("[a-z0-9][a-z0-9.-]*");
    private static final int CHARACTERS_MAX = 120;
    private static final int CHARACTERS_BEFORE_HASH = 80;

    public static NodeId ofName(String name) {
        if (!NAME.matcher(name).matches()) {
            throw new IllegalArgumentException(
                    "'"
                            + name
                            + "' is not the name of a Kubernetes node; pass the pod's spec.nodeName");
        }
        return new NodeId(
                name.length() <= CHARACTERS_MAX
                        ? name
                        : name.substring(0, CHARACTERS_BEFORE_HASH) + "-" + Ids.hash(name));
    }

    /** Empty if no node service reports this id. */
    public static Optional<NodeId> parse(String id) {
        return after(PREFIX, id);
    }

    /** Empty for a host that the driver has not created. */
    public static Optional<NodeId> ofInitiator(String initiator, String project) {
        return Arrays.stream(Protocol.values())
                .flatMap(protocol -> after(initiatorPrefix(protocol, project), initiator).stream())
                .findFirst();
    }

    private static Optional<NodeId> after(String prefix, String text) {
        return Optional.of(text)
                .filter(each -> each.startsWith(prefix))
                .map(each -> each.substring(prefix.length()))
                .filter(name -> name.length() <= CHARACTERS_MAX)
                .filter(NAME.asMatchPredicate())
                .map(NodeId::new);
    }

    /**
     * The node's host in the cluster. It has one for each protocol, so that a volume appears only
     * once.
     */
    public String initiator(Protocol protocol, String project) {
        return initiatorPrefix(protocol, project) + name;
    }

    /** Whether the driver presents this name on the node, for any project. */
    public boolean hasInitiator(String initiator) {
        List<String> parts = List.of(initiator.split(":", -1));
        return parts.size() > 2
                && ofInitiator(initiator, parts.get(parts.size() - 2))
                        .filter(this::equals)
                        .isPresent();
    }

    private static String initiatorPrefix(Protocol protocol, String project) {
        return InitiatorName.csiPrefix(protocol == Protocol.ISCSI ? "iqn" : "nqn", project);
    }

    @Override
    public String toString() {
        return PREFIX + name;
    }
}
