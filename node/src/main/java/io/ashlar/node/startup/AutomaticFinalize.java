package io.ashlar.node.startup;

import io.ashlar.api.Schemas.Condition;
import io.ashlar.common.version.Build;
import io.ashlar.common.version.FormatVersion;
import io.ashlar.control.cluster.UpgradeWait;
import io.ashlar.control.core.ControlAccess;
import io.ashlar.control.core.ControlException;
import io.ashlar.control.tasks.Task;
import io.ashlar.metadata.cluster.ClusterCommand;
import io.ashlar.metadata.cluster.NodeRecord;
import io.ashlar.metadata.state.ControlState;
import java.time.Duration;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Registers a {@link WaitingNode} with its build, and activates the previous release's format
 * version once {@link UpgradeWait} awaits no node. Every waiting node does so, because the leader
 * may run another release. A node that is new to the cluster registers only afterwards.
 */
final class AutomaticFinalize {
    private static final Logger LOG = LoggerFactory.getLogger(AutomaticFinalize.class);
    private static final Duration INTERVAL = Duration.ofMillis(250);

    private final ControlAccess control;
    private final NodeRecord record;
    private final Runnable onFinalized;
    private boolean hasRegistered;
    private String lastLogged = "";

    /**
     * @param record of this process; its devices remain those that are registered
     */
    AutomaticFinalize(ControlAccess control, NodeRecord record, Runnable onFinalized) {
        this.control = control;
        this.record = record;
        this.onFinalized = onFinalized;
    }

    Task task() {
        return Task.paced("finalize", this::step);
    }

    /** Returns the pause before the next step, or {@link Task#END}. Blocks. */
    Duration step() {
        try {
            if (control.isInTouch() && isTooOld(control.current())) {
                register();
                finalizeIfReady();
            }
        } catch (ControlException e) {
            logOnce("the upgrade is not finalized yet: " + e.getMessage());
            return INTERVAL;
        }
        ControlState state = control.newest();
        if (isTooOld(state)) {
            Condition wait = UpgradeWait.condition(state, control.isInTouch(), record.id());
            logOnce(wait.message() + "; " + wait.remedy());
            return INTERVAL;
        }
        LOG.info(
                "format version {} is active; the node restarts to serve",
                state.versions().active());
        onFinalized.run();
        return Task.END;
    }

    private static boolean isTooOld(ControlState state) {
        return state.versions().isTooOldToServe();
    }

    private void register() {
        NodeRecord known = control.newest().nodes().get(record.id());
        if (known != null && !hasRegistered) {
            control.submitAsCluster(UpgradeWait.announcement(known, record, Build.CURRENT));
            hasRegistered = true;
        }
    }

    private void finalizeIfReady() {
        ControlState state = control.newest();
        if (state.isFounded() && UpgradeWait.awaited(state).isEmpty()) {
            control.submitAsCluster(
                    new ClusterCommand.FinalizeUpgrade(FormatVersion.PREVIOUS.number()));
        }
    }

    private void logOnce(String line) {
        if (!line.equals(lastLogged)) {
            LOG.warn("{}", line);
            lastLogged = line;
        }
    }
}
