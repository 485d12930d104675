package io.ashlar.node.startup;

import io.ashlar.common.DeviceId;
import io.ashlar.common.Shard;
import io.ashlar.common.data.DeviceClass;
import io.ashlar.common.version.Build;
import io.ashlar.common.version.FormatVersion;
import io.ashlar.metadata.MetadataClient;
import io.ashlar.metadata.cluster.ClusterCommand;
import io.ashlar.metadata.cluster.NodeRecord;
import io.ashlar.metadata.cluster.NodeTraits;
import io.ashlar.metadata.model.Command;
import io.ashlar.metadata.model.Outcome;
import io.ashlar.metadata.state.ControlState;
import io.ashlar.metadata.state.ControllerRanges;
import io.ashlar.node.configuration.NodeLayout;
import io.ashlar.node.devices.ReportedClass;
import io.ashlar.node.exit.OperatorException;
import java.util.List;
import java.util.Map;
import java.util.SequencedMap;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Registers this process in the control state, and retries until the view shows it. It registers
 * only while it follows the Raft log; otherwise it would count as up but never learn of its roles.
 * A node that was removed while it was down is rejected.
 *
 * <p>It then keeps watching: if another process registers with this node id, this one must exit,
 * because its messages are ignored from then on. Confined to one shard.
 */
final class Registration {
    private static final Logger LOG = LoggerFactory.getLogger(Registration.class);
    private static final long RETRY_NANOS = 500_000_000L;

    private final MetadataClient metadata;
    private final UUID cluster;
    private NodeRecord record;
    private Map<DeviceId, ReportedClass> reported;
    private final List<String> rdmaPortals;
    private final NodeLayout layout;
    private final Supplier<Map<DeviceId, ReportedClass>> classes;
    private final Shard shard;
    private final Consumer<OperatorException> fatal;
    private final Runnable onTooOld;
    private boolean hasCaughtUp;
    private boolean submitted;
    private boolean registered;
    private boolean ended;

    private String lastWarning = "";

    /**
     * @param rdmaPortals registered after the record, once a new cluster has finalized
     * @param fatal called once, on the shard, when this process must exit
     * @param onTooOld called instead of registering if the cluster's format version is too old to
     *     serve
     */
    Registration(
            MetadataClient metadata,
            UUID cluster,
            NodeRecord record,
            List<String> rdmaPortals,
            NodeLayout layout,
            Supplier<Map<DeviceId, ReportedClass>> classes,
            Shard shard,
            Consumer<OperatorException> fatal,
            Runnable onTooOld) {
        this.metadata = metadata;
        this.cluster = cluster;
        this.record = record;
        this.reported = classes.get();
        this.rdmaPortals = List.copyOf(rdmaPortals);
        this.layout = layout;
        this.classes = classes;
        this.shard = shard;
        this.fatal = fatal;
        this.onTooOld = onTooOld;
    }

    /** Call once, from any thread. Returns an action that stops it. */
    Runnable start() {
        Runnable end = metadata.watch(shard, this::onState);
        return () -> {
            end.run();
            shard.execute(() -> ended = true);
        };
    }

    private void onState(ControlState state) {
        assert shard.isCurrent();
        if (ended) {
            return;
        }
        if (state.clusterId().getMostSignificantBits() != 0 && !state.clusterId().equals(cluster)) {
            end(
                    OperatorException.start(
                            "the cluster is "
                                    + state.clusterId()
                                    + ", the configuration says "
                                    + cluster
                                    + "; correct 'cluster' or the voters' addresses"));
            return;
        }
        if (state.isFounded() && state.versions().isTooOldToServe()) {
            if (hasCaughtUp) {
                ended = true;
                onTooOld.run();
            } else {
                catchUp();
            }
            return;
        }
        NodeRecord shown = state.nodes().get(record.id());
        boolean isShown = shown != null && shown.incarnation() == record.incarnation();
        boolean hasOthers =
                shown != null
                        && !(shown.deviceBytes().equals(record.deviceBytes())
                                && (!isFinalized(state) || shown.traits().equals(traits(state)))
                                && Build.CURRENT.equals(
                                        state.versions().builds().get(record.id())));
        if (isShown && registered && hasOthers) {
            submit();
        } else if (isShown && !registered) {
            registered = true;
            LOG.info("registered as {} in cluster {}", record.process(), cluster);
            if (hasOthers) {
                submit();
            }

        } else if (!isShown && registered) {
            end(
                    OperatorException.start(
                            "another process has registered as node "
                                    + record.id().value()
                                    + "; give each process its own node id"));
        } else if (shown == null && !hasCaughtUp) {
            catchUp();
        } else if (!isShown) {
            submit();
        }
        if (isShown && record.hasNvme() && ControllerRanges.of(state, record.id()).isEmpty()) {
            claimControllerRange(state);
        }
        if (shown != null && isShown && !shown.addresses().nvmeRdmaPortals().equals(rdmaPortals)) {
            setRdmaPortals(state);
        }
    }

    private void setRdmaPortals(ControlState state) {
        if (isFinalized(state) && !submitted) {
            Command command = new ClusterCommand.SetRdmaPortals(record.process(), rdmaPortals);
            submitted = true;
            metadata.submit(command, shard, _ -> retryLater());
        }
    }

    private void claimControllerRange(ControlState state) {
        if (ControllerRanges.free(state).isEmpty()) {
            warnOnce(
                    "this node does not serve NVMe: other nodes have all "
                            + ControllerRanges.COUNT
                            + " ranges of controller ids; it takes the range of the next node that is removed");
        } else if (!submitted) {
            submitted = true;
            metadata.submit(
                    new ClusterCommand.ClaimControllerRange(record.id()), shard, _ -> retryLater());
        }
    }

    private void catchUp() {
        if (submitted) {
            return;
        }
        submitted = true;
        metadata.readBarrier(
                shard,
                index -> {
                    hasCaughtUp = index >= 0;
                    if (hasCaughtUp) {
                        submitted = false;
                        onState(metadata.state());
                    } else {
                        warnOnce(
                                "not registered yet: this node has no contact with a leader;"
                                        + " check that the other voters are up, and that they"
                                        + " reach "
                                        + record.addresses().raft());
                        retryLater();
                    }
                });
    }

    private void retryLater() {
        shard.schedule(
                RETRY_NANOS,
                () -> {
                    submitted = false;
                    onState(metadata.state());
                });
    }

    /**
     * Updates the registration after a device has failed or was replaced. Thread-safe.
     *
     * @param devices with the capacity of each
     */
    void updateDevices(SequencedMap<DeviceId, Long> devices) {
        Map<DeviceId, ReportedClass> now = classes.get();
        shard.execute(() -> {
            record = record.withDeviceBytes(devices);
            reported = now;
            onState(metadata.state());
        });
    }

    private void end(OperatorException reason) {
        ended = true;
        fatal.accept(reason);
    }

    private void submit() {
        if (submitted) {
            return;
        }
        submitted = true;
        ControlState state = metadata.state();
        var announce =
                new ClusterCommand.Announce(
                        state.nodes().containsKey(record.id())
                                ? new ClusterCommand.ReturnNode(record)
                                : new ClusterCommand.RegisterNode(record),
                        Build.CURRENT);
        if (isFinalized(state)) {
            metadata.submit(
                    new ClusterCommand.DescribeNode(announce, traits(state)),
                    shard,
                    this::onOutcome);
        } else if (!layout.isWitness()) {
            metadata.submit(announce, shard, this::onOutcome);
        } else {
            // The founders wait for all voters, and this one cannot register in an older version.
            metadata.submit(
                    new ClusterCommand.FinalizeUpgrade(FormatVersion.PREVIOUS.number()),
                    shard,
                    outcome -> {
                        if (outcome instanceof Outcome.Rejected rejected) {
                            warnOnce("not registered yet: " + rejected.message());
                        }
                        retryLater();
                    });
        }
    }

    /** A new cluster begins in the first format version, which has no traits and RDMA portals. */
    private static boolean isFinalized(ControlState state) {
        return !state.versions().isTooOldToServe();
    }

    private NodeTraits traits(ControlState state) {
        NodeRecord shown = state.nodes().get(record.id());
        Map<DeviceId, DeviceClass> registered = shown == null ? Map.of() : shown.traits().classes();
        SortedMap<DeviceId, DeviceClass> all = new TreeMap<>();
        reported.forEach((device, each) -> all.put(device, each.given(registered.get(device))));
        all.keySet().retainAll(record.devices());
        return new NodeTraits(layout.isWitness(), layout.site(), all);
    }

    private void onOutcome(Outcome outcome) {
        assert shard.isCurrent();
        switch (outcome) {
            case Outcome.Applied _ -> {}
            case Outcome.Rejected(_, var reason, String message) -> {
                if (reason == Outcome.Reason.NOT_FOUND || reason == Outcome.Reason.VERSION) {
                    end(OperatorException.start(message));
                    return;
                }
                warnOnce("not registered: " + message);
            }
            case Outcome.Unknown unknown -> warnOnce("not registered yet: " + unknown.message());
        }
        // Also after Applied: it is resubmitted if the view does not show it.
        retryLater();
    }

    private void warnOnce(String complaint) {
        if (!complaint.equals(lastWarning)) {
            LOG.warn("{}", complaint);
            lastWarning = complaint;
        }
    }
}
