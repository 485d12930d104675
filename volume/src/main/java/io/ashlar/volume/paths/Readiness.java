package io.ashlar.volume.paths;

import io.ashlar.common.ProcessId;
import io.ashlar.common.Shard;
import io.ashlar.metadata.MetadataClient;
import io.ashlar.metadata.cluster.NodeRecord;
import io.ashlar.replication.Connectivity;
import io.ashlar.volume.AssociationEvent;
import io.ashlar.volume.ingress.Ingress;
import io.ashlar.volume.rules.FenceRules;
import io.ashlar.volume.rules.LoneServer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Decides whether this node accepts hosts: not before its view is current, and not while it stays
 * isolated (docs/dev/protocol.md, "Lagging views", "Isolated nodes"). Owned by the first volume
 * loop; the queries are thread-safe.
 */
public final class Readiness {
    private static final Logger LOG = LoggerFactory.getLogger(Readiness.class);

    private final ProcessId self;
    private final Shard shard;
    private final MetadataClient metadata;
    private final Connectivity connectivity;
    private final FenceRules rules;
    private final Ingress ingress;
    private boolean isCatchingUp;
    private boolean wasConnected;
    private volatile boolean hasCaughtUp;
    private volatile boolean refusesHosts;

    /**
     * @param ingress that of the first loop, which knows all associations
     */
    public Readiness(
            ProcessId self,
            Shard shard,
            MetadataClient metadata,
            Connectivity connectivity,
            FenceRules rules,
            Ingress ingress) {
        this.self = self;
        this.shard = shard;
        this.metadata = metadata;
        this.connectivity = connectivity;
        this.rules = rules;
        this.ingress = ingress;
    }

    /**
     * Whether the view has reached a read index that was taken after the start, and shows this
     * process.
     */
    public boolean isReady() {
        NodeRecord node = metadata.state().nodes().get(self.node());
        return hasCaughtUp && node != null && node.process().equals(self);
    }

    public boolean acceptsHosts() {
        return !refusesHosts && isReady();
    }

    /** Called at the start, and then about every heartbeat interval. */
    public void onTimer() {
        wasConnected |= isReady() && !connectivity.isIsolated();
        if (hasCaughtUp && staysIsolated() && !LoneServer.servesAlone(metadata.state(), self)) {
            closePaths();
        } else if (!isCatchingUp && (refusesHosts || !hasCaughtUp)) {
            isCatchingUp = true;
            metadata.readBarrier(shard, this::onReadIndex);
        }
    }

    private boolean staysIsolated() {
        return connectivity.staysIsolated(self)
                && rules.has(FenceRules.Rule.ISOLATION_CLOSES_PATHS);
    }

    /** Repeated, since a login may have been in progress. */
    private void closePaths() {
        if (!refusesHosts && wasConnected) {
            LOG.warn(
                    "{} is isolated and closes its hosts' connections; check its links to the other nodes, on all ports",
                    self);
        } else if (!refusesHosts) {
            LOG.info("{} accepts no hosts until it reaches the other nodes on all ports", self);
        }
        refusesHosts = true;
        ingress.forEachAssociation((_, events) ->
                events.accept(new AssociationEvent.MustClose("this node is isolated")));
    }

    /** After an isolation, hosts are accepted also if there is no leader, as on any other node. */
    private void onReadIndex(long index) {
        isCatchingUp = false;
        if (index >= 0 && !hasCaughtUp) {
            hasCaughtUp = true;
            LOG.info("{} has caught up with index {}", self, index);
        }
        if (refusesHosts && !connectivity.isIsolated()) {
            refusesHosts = false;
            LOG.info("{} is no longer isolated and accepts hosts", self);
        }
    }
}
