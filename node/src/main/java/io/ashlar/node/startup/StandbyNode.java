package io.ashlar.node.startup;

import io.ashlar.api.Schemas.Condition;
import io.ashlar.common.ProcessId;
import io.ashlar.control.checks.conditions.HealthCode;
import io.ashlar.control.checks.conditions.Subjects;
import io.ashlar.control.core.ControlAccess;
import io.ashlar.control.core.Environment;
import io.ashlar.control.tasks.Task;
import io.ashlar.metadata.engine.EngineException;
import io.ashlar.node.configuration.NodeConfiguration;
import io.ashlar.node.devices.DeviceSet;
import io.ashlar.node.exit.OperatorException;
import io.ashlar.node.identity.NodeDirectory;
import io.ashlar.node.recovery.ControlPlaneStart;
import io.ashlar.node.recovery.NotReady;
import io.ashlar.node.recovery.RecoverySteps;
import java.time.Duration;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Wires up a node that must not take part in Raft now, or has stopped for a recovery (ADR 31). It
 * serves only its API, and opens no device unless a recovery lists it.
 */
final class StandbyNode {
    private static final Logger LOG = LoggerFactory.getLogger(StandbyNode.class);
    private static final Duration POLL_INTERVAL = Duration.ofSeconds(1);
    private static final Duration POLL_INTERVAL_MAX = Duration.ofSeconds(5);

    /** After a request to stop, the time for the recovery to ask again. */
    private static final Duration STOP_WAIT = Duration.ofSeconds(15);

    /** Lets the stopped nodes start first, so that a diverged node sees their history again. */
    private static final Duration RESUME_DELAY = Duration.ofSeconds(30);

    static final String STOPPED =
            "this node has stopped for a recovery; let 'ashlar recovery start' finish";

    private final NodeConfiguration configuration;
    private final Components components;
    private final NodeProcess.Modes modes;
    private volatile String reason = "";

    StandbyNode(NodeConfiguration configuration, Components components, NodeProcess.Modes modes) {
        this.configuration = configuration;
        this.components = components;
        this.modes = modes;
    }

    /**
     * @param cause in the form "problem; remedy"
     * @param hasLostLog whether the engine has refused the Raft log
     */
    void start(String cause, boolean hasLostLog) {
        note(cause);
        DescriptorBudget descriptors = DescriptorBudget.ofThisProcess(configuration);
        Preflight.ports(configuration);
        NodeDirectory directory = components.opened("directory", configuration.openDirectory());
        Environment env = components.env;
        Optional<NodeSecurity> security = NodeSecurity.open(configuration, components.clock);
        var steps =
                new RecoverySteps(
                        configuration,
                        () ->
                                new ControlPlaneStart(
                                        configuration,
                                        directory,
                                        ControlPlane.configOf(configuration, security)),
                        admission ->
                                DeviceSet.open(
                                        configuration,
                                        directory,
                                        admission,
                                        descriptors.indexFiles(),
                                        components.clock,
                                        env.random()),
                        components.clock);
        var metadata = new StoredMetadata(steps.newestState(), components.clock);
        security.ifPresent(part -> components.run(part.task(metadata)));
        var control = new ControlAccess(metadata, env);
        var status = new WaitingStatus(configuration, this::condition, metadata.state());
        var self =
                new ProcessId(
                        configuration.node(),
                        directory.nextIncarnation(env.millis(), env.random()));
        status.startApi(
                components,
                self,
                control,
                _ -> metadata.raft(),
                steps,
                security.map(part -> part.api(metadata)),
                descriptors);
        long notBefore = env.nanos() + (cause.equals(STOPPED) ? STOP_WAIT.toNanos() : 0);
        Duration delay = cause.equals(STOPPED) ? Duration.ZERO : RESUME_DELAY;
        Task.Step poll =
                () ->
                        steps.isAsked() || env.nanos() - notBefore >= 0
                                ? poll(() -> steps.mayLeave(hasLostLog, delay))
                                : POLL_INTERVAL;
        components.run(Task.paced("standby", poll).onPlatformThread());
    }

    /** A poll may fetch a whole control state, so a slow one is repeated less often. */
    private Duration poll(BooleanSupplier mayLeave) {
        long began = components.env.nanos();
        try {
            if (mayLeave.getAsBoolean()) {
                modes.restart();
                return Task.END;
            }
        } catch (NotReady | OperatorException | EngineException e) {
            note(String.valueOf(e.getMessage()));
        }
        long nanos = 10 * (components.env.nanos() - began);
        return Duration.ofNanos(
                Math.clamp(nanos, POLL_INTERVAL.toNanos(), POLL_INTERVAL_MAX.toNanos()));
    }

    private void note(String cause) {
        if (!cause.equals(reason)) {
            LOG.warn("{} is in standby, and serves no hosts: {}", configuration.node(), cause);
        }
        reason = cause;
    }

    private Condition condition() {
        int node = configuration.node().value();
        return HealthCode.NODE_STANDBY.about(
                Subjects.node(node), "node " + node + " serves no hosts: " + reason);
    }
}
