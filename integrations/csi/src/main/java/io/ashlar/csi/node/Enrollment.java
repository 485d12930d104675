package io.ashlar.csi.node;

import io.ashlar.csi.initiator.Initiators;
import io.ashlar.csi.kubernetes.SecretStore;
import io.ashlar.csi.model.NodeId;
import io.ashlar.csi.model.NodeSecrets;
import io.ashlar.csi.rpc.Periodic;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Stores the node's secrets for the controller, once all its sessions can present one. Not
 * thread-safe.
 */
final class Enrollment {
    private static final Logger LOG = LoggerFactory.getLogger(Enrollment.class);

    /** Storing them again restores a Secret that was deleted. */
    private static final int CALLS_PER_REPEAT = 30;

    private final String nodeName;
    private final Initiators initiators;
    private final SecretStore store;
    private @Nullable NodeSecrets stored;
    private int calls;

    Enrollment(String nodeName, Initiators initiators, SecretStore store) {
        this.nodeName = nodeName;
        this.initiators = initiators;
        this.store = store;
    }

    void attempt() {
        Periodic.attempt("store this node's secrets", this::run);
    }

    private void run() {
        NodeSecrets secrets = initiators.enforceableSecrets(NodeId.ofName(nodeName)).orElse(null);
        boolean isRepeatDue = ++calls % CALLS_PER_REPEAT == 0;
        if (secrets == null) {
            if (isRepeatDue) {
                LOG.warn(
                        "this node does not authenticate yet, since a session without a secret is still the only path of a device");
            }
        } else if (isRepeatDue || !secrets.equals(stored)) {
            store.put(nodeName, secrets);
            stored = secrets;
        }
    }
}
