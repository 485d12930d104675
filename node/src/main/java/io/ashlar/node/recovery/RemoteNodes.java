package io.ashlar.node.recovery;

import io.ashlar.api.Api;
import io.ashlar.api.Request;
import io.ashlar.api.Response;
import io.ashlar.api.Schemas;
import io.ashlar.api.Schemas.RecoveryStep.Builder;
import io.ashlar.common.DeviceId;
import io.ashlar.common.HostPort;
import io.ashlar.common.NodeId;
import io.ashlar.common.Reason;
import io.ashlar.common.time.Clock;
import io.ashlar.http.client.HttpPeers;
import io.ashlar.metadata.cluster.NodeRecord;
import io.ashlar.metadata.model.Limits;
import io.ashlar.metadata.recovery.Choices;
import io.ashlar.metadata.recovery.Inventory;
import io.ashlar.metadata.recovery.Participants;
import io.ashlar.metadata.recovery.Survey;
import io.ashlar.metadata.state.ControlState;
import io.ashlar.metadata.state.StateExport;
import io.ashlar.node.configuration.NodeConfiguration;
import io.ashlar.node.exit.OperatorException;
import io.ashlar.security.Membership;
import io.ashlar.security.NodeCredentials;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Gatherers;
import javax.net.ssl.SSLException;

/**
 * Stops the nodes for a recovery, and takes its steps on them through their APIs. Closing this lets
 * them continue. Failures are thrown as {@link OperatorException}.
 */
public final class RemoteNodes implements Participants, AutoCloseable {
    /** How long a node that is not named as lost may be silent, as it is while it starts. */
    private static final Duration SILENCE_MAX = Duration.ofSeconds(20);

    private static final Duration RESTART_MAX = Duration.ofMinutes(3);
    private static final Duration STEP_MAX = Duration.ofMinutes(25);
    private static final Duration CONNECT_MAX = Duration.ofSeconds(5);
    private static final Duration RETRY = Duration.ofMillis(500);

    private final NodeConfiguration self;
    private final Clock clock;
    private final Consumer<String> warnings;
    private final HttpPeers peers;
    private final UUID run = UUID.randomUUID();
    private final Set<String> revokedKeys = ConcurrentHashMap.newKeySet();
    private final Set<String> asked = ConcurrentHashMap.newKeySet();
    private final Map<NodeId, Inventory> inventories = new LinkedHashMap<>();

    public RemoteNodes(
            NodeConfiguration self,
            Optional<NodeCredentials> credentials,
            Clock clock,
            Consumer<String> warnings) {
        this.self = self;
        this.clock = clock;
        this.warnings = warnings;
        Membership members =
                peer -> Optional.of("revoked").filter(_ -> revokedKeys.contains(peer.key()));
        peers = new HttpPeers(credentials.map(own -> own.tls(members)), CONNECT_MAX);
    }

    /**
     * Stops this node, and then all nodes that a state or this node's configuration knows.
     *
     * @param others the API addresses of further nodes
     */
    public void stop(Choices choices, List<String> others, boolean stopsCluster) {
        Builder step = step("inventory").stopCluster(stopsCluster);
        String own = self.addresses().api().toString();
        add(ask(own, false, step).orElseThrow(() -> failure(own, "no answer; start it")));
        Map<String, Boolean> isLost = new HashMap<>();
        others.forEach(address -> isLost.put(address, false));
        do {
            inParallel(
                            isLost.keySet(),
                            address -> ask(address, isLost.getOrDefault(address, false), step))
                    .forEach(answer -> answer.ifPresent(this::add));
            knownAddresses(choices).forEach((api, node) -> isLost.put(api, choices.isLost(node)));
            isLost.keySet().removeAll(asked);
        } while (!isLost.isEmpty());
    }

    /**
     * Of the nodes that have not answered. Without a state, voters are tried at this node's port.
     */
    private Map<String, NodeId> knownAddresses(Choices choices) {
        List<StateExport> states = new ArrayList<>(choices.backup().stream().toList());
        inventories
                .values()
                .forEach(own -> own.states().forEach(each -> states.add(each.export())));
        Map<String, NodeId> addresses = new HashMap<>();
        for (StateExport export : states) {
            export.state().nodes().forEach((id, node) -> addresses.put(node.addresses().api(), id));
        }
        if (states.isEmpty()) {
            for (NodeConfiguration.Voter voter : self.voters()) {
                var api = new HostPort(voter.raft().host(), self.addresses().api().port());
                addresses.put(api.toString(), voter.node());
            }
        }
        addresses.values().removeIf(inventories::containsKey);
        return addresses;
    }

    private void add(Inventory inventory) {
        NodeRecord node = inventory.node();
        Inventory other = inventories.putIfAbsent(node.id(), inventory);
        if (other != null && !other.node().equals(node)) {
            String first = other.node().addresses().api();
            throw failure(node.addresses().api(), "it also runs at " + first + "; stop the copy");
        }
        inventory.states().forEach(each -> revokedKeys.addAll(each.state().access().revokedKeys()));
    }

    /** A node that gives any sign of life may be serving hosts, so it is never taken for lost. */
    private Optional<Inventory> ask(String address, boolean isLost, Builder step) {
        asked.add(address);
        long began = clock.nanos();
        boolean isRestarting = false;
        while (true) {
            Duration patience = isRestarting ? RESTART_MAX : isLost ? Duration.ZERO : SILENCE_MAX;
            try {
                Response response = send(address, step, isLost ? SILENCE_MAX : RESTART_MAX);
                if (response.status() != 503 || clock.nanos() - began > RESTART_MAX.toNanos()) {
                    return Optional.of(read(address, response, Inventory.class));
                }
                isRestarting = true;
            } catch (IOException e) {
                boolean isOver = clock.nanos() - began >= patience.toNanos();
                if (isOver && (isRestarting || e instanceof SSLException)) {
                    throw failure(address, Reason.of(e) + "; correct that, or stop it");
                } else if (isOver) {
                    warnings.accept("no node answers at " + address + ": " + Reason.of(e));
                    return Optional.empty();
                }
            }
            LockSupport.parkNanos(RETRY.toNanos());
        }
    }

    @Override
    public List<Inventory> inventories() {
        return List.copyOf(inventories.values());
    }

    @Override
    public List<Survey> survey(Set<DeviceId> devices) {
        return inParallel(
                inventories.keySet(), node -> take(node, step("survey"), devices, Survey.class));
    }

    @Override
    public void stamp(NodeId node, long generation, Set<DeviceId> devices) {
        Builder step = step("stamp").generation(generation).founder(self.node().value());
        take(node, step.founderRaft(self.addresses().raft().toString()), devices, Boolean.class);
    }

    /** The state can be far larger than a request, so it is handed over in a file. */
    @Override
    public void prepare(ControlState state) {
        new MetadataFiles(self.metadataDirectory()).writeRecoveredState(state);
    }

    @Override
    public void begin(ControlState state, Set<DeviceId> devices) {
        Builder step = step("begin").generation(state.recovery().generation());
        take(self.node(), step, devices, Boolean.class);
    }

    private <T> T take(NodeId node, Builder step, Set<DeviceId> devices, Class<T> type) {
        String address = Objects.requireNonNull(inventories.get(node)).node().addresses().api();
        step.devices(devices.stream().map(DeviceId::value).toList());
        try {
            return read(address, send(address, step, STEP_MAX), type);
        } catch (IOException e) {
            throw failure(address, Reason.of(e) + "; repeat 'ashlar recovery start'");
        }
    }

    private Builder step(String name) {
        return Schemas.RecoveryStep.builder().step(name).cluster(self.cluster()).run(run);
    }

    private Response send(String address, Builder step, Duration timeout) throws IOException {
        return peers.send(address, new Request(Api.takeRecoveryStep(step.build()), timeout));
    }

    private static <T> T read(String address, Response response, Class<T> type) {
        if (response.isSuccess()) {
            return SurveyJson.mapper().readValue(response.body(), type);
        }
        Optional<Schemas.Failure> reason = response.failure().filter(_ -> response.status() != 404);
        String text = "it takes no part in a recovery; upgrade it, or stop it";
        throw failure(
                address, reason.map(each -> each.message() + "; " + each.remedy()).orElse(text));
    }

    private static OperatorException failure(String address, String problem) {
        return OperatorException.start("the node at " + address + ": " + problem);
    }

    private static <K, V> List<V> inParallel(Collection<K> all, Function<K, V> call) {
        return all.stream().gather(Gatherers.mapConcurrent(Limits.NODES_MAX, call)).toList();
    }

    /** A node that misses this continues by itself later. Thread-safe. */
    @Override
    public void close() {
        inParallel(
                asked,
                address -> {
                    try {
                        return send(address, step("end"), SILENCE_MAX).isSuccess();
                    } catch (IOException _) {
                        return false;
                    }
                });
    }
}
