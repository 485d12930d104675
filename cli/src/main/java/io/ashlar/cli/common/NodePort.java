package io.ashlar.cli.common;

import java.util.List;

/** The TCP ports of a server (docs/install.md, "Ports"). */
public enum NodePort {
    CHECK("check", 7463, false),

    /** On a portal's address, whose own ports a node has. */
    FABRIC_CHECK("check", 7463, true),

    DATA("data", 7460, false),
    LIVENESS("liveness", 7461, false),
    RAFT("raft", 7462, false),
    API("api", 7480, false),
    ISCSI("iscsi", 3260, true),
    NVME("nvme", 4420, true),
    NVME_DISCOVERY("nvmeDiscovery", 8009, true),
    NBD("nbd", 10809, true);

    public static final List<NodePort> BETWEEN_NODES = List.of(DATA, LIVENESS, RAFT, API);

    private final String key;
    private final int number;
    private final boolean isForClients;

    NodePort(String key, int number, boolean isForClients) {
        this.key = key;
        this.number = number;
        this.isForClients = isForClients;
    }

    /** Its name, as under {@code addresses} in a node's configuration. */
    public String key() {
        return key;
    }

    /** The default. */
    public int number() {
        return number;
    }

    /** Whether only hosts and backup programs connect to it, and other nodes do not. */
    public boolean isForClients() {
        return isForClients;
    }
}
