package io.ashlar.node.recovery;

import io.ashlar.api.Api;
import io.ashlar.api.ApiClient;
import io.ashlar.api.Request;
import io.ashlar.api.Response;
import io.ashlar.api.Schemas;
import io.ashlar.api.TlsContexts;
import io.ashlar.common.DeviceId;
import io.ashlar.common.HostPort;
import io.ashlar.common.NodeId;
import io.ashlar.common.Reason;
import io.ashlar.common.data.WireFormatException;
import io.ashlar.common.files.DurableFile;
import io.ashlar.common.time.Clock;
import io.ashlar.metadata.recovery.Choices;
import io.ashlar.metadata.recovery.Inventory;
import io.ashlar.metadata.recovery.Participants;
import io.ashlar.metadata.recovery.RecoveryFiles;
import io.ashlar.metadata.recovery.SavedState;
import io.ashlar.metadata.recovery.Survey;
import io.ashlar.metadata.recovery.SurveyCodec;
import io.ashlar.metadata.state.ControlState;
import io.ashlar.metadata.state.StateExport;
import io.ashlar.node.configuration.NodeConfiguration;
import io.ashlar.node.exit.OperatorException;
import io.ashlar.security.Membership;
import io.ashlar.security.NodeCredentials;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.attribute.PosixFileAttributeView;
import java.time.Duration;
import java.util.Base64;
import java.util.Collection;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;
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
    private final UUID run = UUID.randomUUID();
    private final Set<String> revokedKeys = ConcurrentHashMap.newKeySet();
    private final Set<String> asked = ConcurrentHashMap.newKeySet();
    private final SequencedMap<NodeId, Inventory> inventories = new LinkedHashMap<>();
    private final String scheme;
    private final ApiClient client;

    public RemoteNodes(
            NodeConfiguration self,
            Optional<NodeCredentials> credentials,
            Clock clock,
            Consumer<String> warnings) {
        this.self = self;
        this.clock = clock;
        this.warnings = warnings;
        Membership members =
                peer ->
                        Optional.of("its key is revoked")
                                .filter(_ -> revokedKeys.contains(peer.key()));
        scheme = credentials.isPresent() ? "https://" : "http://";
        client =
                new ApiClient(
                        credentials
                                .map(own -> own.tls(members))
                                .map(tls -> tls.trust().withServersIn(members).context(tls.keys()))
                                .orElseGet(TlsContexts::none),
                        CONNECT_MAX);
    }

    /**
     * Stops this node, and then all nodes that any state or this node's configuration knows.
     *
     * @param others the API addresses of further nodes
     */
    public void stop(Choices choices, List<String> others, boolean stopsCluster) {
        String own = self.addresses().api().toString();
        add(own, ask(own, false, stopsCluster));
        if (!inventories.containsKey(self.node())) {
            throw OperatorException.start(
                    "node " + self.node().value() + " does not answer at " + own + "; start it");
        }
        Map<String, Boolean> isLost = new LinkedHashMap<>();
        others.forEach(address -> isLost.put(address, false));
        do {
            Map<String, CompletableFuture<Optional<Inventory>>> answers = new LinkedHashMap<>();
            knownAddresses(choices)
                    .forEach((address, node) -> isLost.putIfAbsent(address, choices.isLost(node)));
            isLost.forEach((address, lost) -> {
                if (!asked.contains(address)) {
                    answers.put(address, async(() -> ask(address, lost, stopsCluster)));
                }
            });
            if (answers.isEmpty()) {
                return;
            }
            List<Optional<Inventory>> results = join(answers.values());
            Iterator<Optional<Inventory>> next = results.iterator();
            answers.keySet().forEach(address -> add(address, next.next()));
        } while (true);
    }

    /**
     * Of the nodes that have not answered. A voter that no state has is tried at this node's port.
     */
    private Map<String, NodeId> knownAddresses(Choices choices) {
        Map<String, NodeId> addresses = new LinkedHashMap<>();
        Stream.concat(
                        inventories.values().stream()
                                .flatMap(Inventory::states)
                                .map(SavedState::export),
                        choices.backup().stream())
                .flatMap(export -> export.state().nodes().values().stream())
                .forEach(node -> addresses.put(node.addresses().api(), node.id()));
        if (addresses.isEmpty()) {
            int port = self.addresses().api().port();
            self.voters()
                    .forEach(voter ->
                            addresses.put(
                                    new HostPort(voter.raft().host(), port).toString(),
                                    voter.node()));
        }
        addresses.values().removeIf(inventories::containsKey);
        return addresses;
    }

    private void add(String address, Optional<Inventory> answer) {
        answer.ifPresent(inventory -> {
            Inventory other = inventories.putIfAbsent(inventory.node().id(), inventory);
            if (other != null && !other.node().equals(inventory.node())) {
                throw OperatorException.start(
                        "node %s runs at both %s and %s; stop the copy"
                                .formatted(
                                        inventory.node().id().value(),
                                        other.node().addresses().api(),
                                        address));
            }
            inventory
                    .states()
                    .forEach(each -> revokedKeys.addAll(each.state().access().revokedKeys()));
        });
    }

    private Optional<Inventory> ask(String address, boolean isLost, boolean stopsCluster) {
        asked.add(address);
        long deadline = clock.nanos() + (isLost ? 0 : SILENCE_MAX.toNanos());
        boolean isRestarting = false;
        while (true) {
            String problem;
            boolean isListening = false;
            try {
                Response response =
                        send(
                                address,
                                step("inventory").stopCluster(stopsCluster),
                                isLost ? SILENCE_MAX : RESTART_MAX);
                String code = response.failure().map(Schemas.Failure::code).orElse("");
                if (response.isSuccess()) {
                    return Optional.of(SurveyCodec.readInventory(contents(response)));
                } else if (code.equals("has_leader")) {
                    throw OperatorException.start(problem(response));
                } else if (!code.equals("restarting")) {
                    // It may have data, and may be serving it, so it is not taken for lost.
                    throw OperatorException.start(
                            "the node at %s cannot take part (%s); %s, or stop it"
                                    .formatted(
                                            address,
                                            problem(response),
                                            response.status() == 404
                                                    ? "upgrade it"
                                                    : "correct that"));
                } else if (!isRestarting) {
                    isRestarting = true;
                    deadline = clock.nanos() + RESTART_MAX.toNanos();
                }
                problem = "it has not restarted";
            } catch (IOException e) {
                problem = Reason.of(e);
                isListening = e instanceof SSLException;
            } catch (WireFormatException e) {
                throw OperatorException.start(
                        "the node at "
                                + address
                                + " cannot take part: "
                                + e.getMessage()
                                + "; upgrade all nodes",
                        e);
            }
            if (clock.nanos() - deadline > 0) {
                if (isRestarting || isListening) {
                    throw OperatorException.start(
                            "the node at %s cannot take part (%s); see its log, and correct that, or stop it"
                                    .formatted(address, problem));
                }
                warnings.accept("no node answers at " + address + ": " + problem);
                return Optional.empty();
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
        return join(
                inventories.keySet().stream()
                        .map(node ->
                                async(() ->
                                        SurveyCodec.readSurvey(
                                                take(node, step("survey"), devices))))
                        .toList());
    }

    @Override
    public void stamp(NodeId node, long generation, Set<DeviceId> devices) {
        String raft = self.addresses().raft().toString();
        take(
                node,
                step("stamp").generation(generation).founder(self.node().value()).founderRaft(raft),
                devices);
    }

    /** The state can be far larger than a request, so it is handed over in a file. */
    @Override
    public void begin(ControlState state, Set<DeviceId> devices) {
        var files = new MetadataFiles(self.metadataDirectory());
        try {
            DurableFile.write(
                    files.recoveredState(),
                    RecoveryFiles.encode(new StateExport(state, 0, 0)),
                    DurableFile.PRIVATE);
            Files.getFileAttributeView(
                            files.recoveredState(),
                            PosixFileAttributeView.class,
                            LinkOption.NOFOLLOW_LINKS)
                    .setOwner(Files.getOwner(files.directory()));
        } catch (IOException e) {
            throw files.failure(e);
        }
        take(self.node(), step("begin").generation(state.recovery().generation()), devices);
    }

    private byte[] take(NodeId node, Schemas.RecoveryStep.Builder step, Set<DeviceId> devices) {
        String address = Objects.requireNonNull(inventories.get(node)).node().addresses().api();
        try {
            Response response =
                    send(
                            address,
                            step.devices(devices.stream().map(DeviceId::value).toList()),
                            STEP_MAX);
            if (!response.isSuccess()) {
                throw OperatorException.start("node " + node.value() + ": " + problem(response));
            }
            return contents(response);
        } catch (IOException e) {
            throw OperatorException.start(
                    "node %s has stopped answering (%s); repeat 'ashlar recovery start'"
                            .formatted(node.value(), Reason.of(e)),
                    e);
        }
    }

    private Schemas.RecoveryStep.Builder step(String name) {
        return Schemas.RecoveryStep.builder().step(name).cluster(self.cluster()).run(run);
    }

    private Response send(String address, Schemas.RecoveryStep.Builder step, Duration timeout)
            throws IOException {
        try {
            return client.send(
                    URI.create(scheme + address),
                    new Request(Api.takeRecoveryStep(step.build()), timeout));
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException();
        }
    }

    private static byte[] contents(Response response) {
        return Base64.getDecoder().decode(response.as(Schemas.RecoveryReply.class).contents());
    }

    private static String problem(Response response) {
        return response.failure()
                .map(each -> each.message() + "; " + each.remedy())
                .orElse("status " + response.status());
    }

    private static <T> CompletableFuture<T> async(Supplier<T> call) {
        return CompletableFuture.supplyAsync(call, Thread::startVirtualThread);
    }

    /** Waits for all calls, so that none stops a node after the others have been let go. */
    private static <T> List<T> join(Collection<CompletableFuture<T>> calls) {
        try {
            CompletableFuture.allOf(calls.toArray(CompletableFuture[]::new)).join();
        } catch (CompletionException e) {
            throw e.getCause() instanceof RuntimeException cause ? cause : e;
        }
        return calls.stream().map(CompletableFuture::join).toList();
    }

    /** A node that misses this continues by itself later. Thread-safe. */
    @Override
    public void close() {
        join(asked.stream().map(address -> async(() -> end(address))).toList());
    }

    private boolean end(String address) {
        try {
            return send(address, step("end"), CONNECT_MAX).isSuccess();
        } catch (IOException _) {
            return false;
        }
    }
}
