package io.ashlar.csi.controller;

import io.ashlar.api.Schemas;
import io.ashlar.csi.cluster.Cluster;
import io.ashlar.csi.kubernetes.SecretStore;
import io.ashlar.csi.model.NodeId;
import io.ashlar.csi.model.NodeSecrets;
import io.ashlar.csi.model.Protocol;
import io.ashlar.csi.rpc.Periodic;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Gives each node's hosts the secrets that the node has stored. A node stores them only when all
 * its sessions have one, so this never locks out a running pod (ADR 42). Thread-safe.
 */
public final class HostSecrets {
    private static final Logger LOG = LoggerFactory.getLogger(HostSecrets.class);
    private static final Duration ROUND = Duration.ofSeconds(20);

    private final Cluster cluster;
    private final SecretStore store;

    /** What this process has set, by initiator name. The cluster never shows a secret. */
    private final Map<String, String> applied = new ConcurrentHashMap<>();

    public HostSecrets(Cluster cluster, SecretStore store) {
        this.cluster = cluster;
        this.store = store;
    }

    /** Also covers the nodes to which nothing is published any more. */
    public void start() {
        Periodic.start("host-secrets", ROUND, "update the hosts' secrets", this::updateAll);
    }

    /** Called before a volume is mapped to the host. */
    void update(NodeId node, Protocol protocol, Schemas.Host host) {
        store.find(node)
                .ifPresentOrElse(
                        secrets -> apply(secrets, protocol, host),
                        () ->
                                LOG.warn(
                                        "{} has stored no secrets yet; see the log of its node plugin",
                                        node));
    }

    private void updateAll() {
        Map<NodeId, NodeSecrets> stored = store.collect();
        String project = cluster.project();
        Map<String, Schemas.Host> hosts = new HashMap<>();
        cluster.hosts().forEach(host -> hosts.put(host.name(), host));
        stored.forEach((node, secrets) -> {
            for (Protocol protocol : Protocol.values()) {
                Schemas.Host host = hosts.get(node.initiator(protocol, project));
                if (host != null) {
                    Periodic.attempt(
                            "set the secret of " + host.name(),
                            () -> apply(secrets, protocol, host));
                }
            }
        });
    }

    private void apply(NodeSecrets secrets, Protocol protocol, Schemas.Host host) {
        String secret = secrets.of(protocol).orElse(null);
        Schemas.Chap mode = protocol == Protocol.ISCSI ? host.chap() : host.dhchap();
        boolean hasSecret = mode != null && mode != Schemas.Chap.NONE;
        if (secret == null && hasSecret) {
            cluster.removeSecret(host.name(), protocol);
            LOG.warn(
                    "{} no longer authenticates, since its kernel has no DH-HMAC-CHAP",
                    host.name());
        } else if (secret != null && !(hasSecret && secret.equals(applied.get(host.name())))) {
            cluster.setSecret(host.name(), protocol, secret);
            applied.put(host.name(), secret);
            LOG.info("{} must authenticate", host.name());
        }
    }
}
