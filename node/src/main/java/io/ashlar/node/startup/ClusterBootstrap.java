package io.ashlar.node.startup;

import io.ashlar.common.NodeId;
import io.ashlar.common.Reason;
import io.ashlar.common.Shard;
import io.ashlar.common.version.FormatVersion;
import io.ashlar.metadata.MetadataClient;
import io.ashlar.metadata.cluster.ClusterCommand;
import io.ashlar.metadata.cluster.ClusterSettings;
import io.ashlar.metadata.cluster.NodeRecord;
import io.ashlar.metadata.cluster.PoolLayout;
import io.ashlar.metadata.jobs.JobCommand;
import io.ashlar.metadata.model.Command;
import io.ashlar.metadata.model.Outcome;
import io.ashlar.metadata.planning.Planner;
import io.ashlar.metadata.state.ControlState;
import io.ashlar.metadata.state.Topology;
import io.ashlar.node.configuration.NodeConfiguration;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Bootstraps the cluster: sets its id and initial settings and, once every voter has registered,
 * activates their newest common format version and creates the first pool. Every bootstrap node
 * runs this, but only the Raft leader acts. Idempotent. Confined to one shard.
 */
final class ClusterBootstrap {
    private static final Logger LOG = LoggerFactory.getLogger(ClusterBootstrap.class);
    private static final long TICK_NANOS = 250_000_000L;
    static final String POOL = "default";

    private final MetadataClient metadata;
    private final NodeConfiguration configuration;

    private final Shard shard;
    private final ClusterSettings settings;
    private boolean hasSettings;
    private boolean submitted;
    private boolean ended;
    private String lastWarning = "";

    ClusterBootstrap(MetadataClient metadata, NodeConfiguration configuration, Shard shard) {
        this(metadata, configuration, ClusterSettings.DEFAULT, shard);
    }

    /**
     * @param settings the cluster's initial settings
     */
    ClusterBootstrap(
            MetadataClient metadata,
            NodeConfiguration configuration,
            ClusterSettings settings,
            Shard shard) {
        this.settings = settings;
        this.metadata = metadata;
        this.configuration = configuration;

        this.shard = shard;
    }

    /** Call once, from any thread. Returns an action that stops it. */
    Runnable start() {
        shard.execute(this::tick);
        return () -> shard.execute(() -> ended = true);
    }

    private void tick() {
        assert shard.isCurrent();
        ControlState state = metadata.state();
        if (ended) {
            return;
        }
        if (!state.pools().isEmpty()) {
            removeMarker(); // bootstrapped, by this node or another
            return;
        }
        if (metadata.isLeader() && !submitted) {
            step(state);
        }
        shard.schedule(TICK_NANOS, this::tick);
    }

    private void removeMarker() {
        Path marker = configuration.metadataDirectory().resolve(NodeConfiguration.BOOTSTRAP_MARKER);
        try {
            Files.deleteIfExists(marker);
        } catch (IOException e) {
            LOG.warn("{} cannot be deleted: {}", marker, Reason.of(e));
        }
    }

    private void step(ControlState state) {
        if (state.clusterId().getMostSignificantBits() == 0) {
            LOG.info("founding cluster {}", configuration.cluster());
            submit(new ClusterCommand.InitializeCluster(configuration.cluster()));
            return;
        }
        if (!hasSettings) {
            // Written even if they equal the defaults, so that the log records them for every
            // version. Rejected if an operator has changed them meanwhile; that change stays.
            submit(
                    new JobCommand.ChangeSettings(ClusterSettings.VERSION_1, settings),
                    outcome -> hasSettings = !(outcome instanceof Outcome.Unknown));
            return;
        }
        Set<NodeId> voters =
                configuration.voters().stream()
                        .map(NodeConfiguration.Voter::node)
                        .collect(Collectors.toSet());
        if (!state.nodes().keySet().containsAll(voters) || state.servers().isEmpty()) {
            return;
        }
        int format = state.versions().newestOfAll(state.nodes().keySet());
        if (format < FormatVersion.PREVIOUS.number()) {
            warnOnce(
                    "some nodes run an old release; upgrade those that 'ashlar upgrade status' names");
            return;
        }
        if (!state.isFounded() && format > state.versions().active()) {
            submit(new ClusterCommand.FinalizeUpgrade(format));
            return;
        }
        if (state.nodes().values().stream().anyMatch(ClusterBootstrap::lacksTraits)) {
            return;
        }
        submit(firstPool(state));
    }

    /** Its site is known once it has reported the classes of its devices. */
    private static boolean lacksTraits(NodeRecord node) {
        return !node.devices().isEmpty() && node.traits().classes().isEmpty();
    }

    /** In two sites, or on two servers with a witness, the pool survives the loss of either. */
    private Command firstPool(ControlState state) {
        NodeConfiguration.FirstPool pool = configuration.pool();
        PoolLayout layout =
                PoolLayout.in(pool.replicas() == 1 ? List.of() : Topology.defaultSites(state));
        int replicas =
                layout.spansSites() && pool.replicas() > 2
                        ? Topology.defaultReplicas(state, layout, pool.replicas())
                        : Math.clamp(state.servers().size(), 1, pool.replicas());
        boolean hasTwoSides = layout.spansSites() || Topology.isTwoServers(state);
        int inSyncMin =
                Math.min(
                        pool.inSyncMin(),
                        hasTwoSides ? Topology.defaultMinimum(layout, replicas) : replicas);
        LOG.info(
                "creating pool {}: {} placement groups, {} replicas",
                POOL,
                pool.placementGroups(),
                replicas);
        var create =
                new ClusterCommand.CreatePool(
                        POOL,
                        replicas,
                        inSyncMin,
                        pool.compression(),
                        Planner.place(pool.placementGroups(), replicas, layout, state.servers()));
        return layout.spansSites()
                ? new ClusterCommand.CreatePoolWithLayout(create, layout)
                : create;
    }

    private void submit(Command command) {
        submit(
                command,
                outcome -> {
                    switch (outcome) {
                        case Outcome.Applied _ -> {}
                        case Outcome.Rejected rejected -> warnOnce(rejected.message());
                        case Outcome.Unknown unknown -> warnOnce(unknown.message());
                    }
                });
    }

    private void submit(Command command, Consumer<Outcome> then) {
        submitted = true;
        metadata.submit(
                command,
                shard,
                outcome -> {
                    submitted = false;
                    then.accept(outcome);
                });
    }

    private void warnOnce(String complaint) {
        if (!complaint.equals(lastWarning)) {
            LOG.warn("the cluster is not founded yet: {}", complaint);
            lastWarning = complaint;
        }
    }
}
