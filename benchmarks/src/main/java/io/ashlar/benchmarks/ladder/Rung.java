package io.ashlar.benchmarks.ladder;

/** The obligations, in the order in which they are added. Each rung includes those before it. */
public enum Rung {
    /**
     * Three copies are fsynced before the acknowledgement. The host speaks the floor's protocol.
     */
    REPLICAS("three replicas"),
    ISCSI("+ iSCSI"),
    /** Mutual TLS 1.3 between the nodes. */
    TLS("+ TLS"),
    /** The owner computes a CRC-32C, and each replica verifies it before it stores the block. */
    CHECKSUMS("+ checksums"),
    /** Ashlar's chunk store, with one group's log, instead of a ring file. */
    STORE("+ chunk store"),
    /** Chunks are spread over 64 groups, and the owner forwards a write to its group's primary. */
    GROUPS("+ 64 groups");

    private static final int FIRST_PORT = 15300;

    private final String text;

    Rung(String text) {
        this.text = text;
    }

    public String text() {
        return text;
    }

    public int iscsiPort() {
        return FIRST_PORT + 2 * ordinal();
    }

    int peerPort() {
        return iscsiPort() + 1;
    }

    boolean includes(Rung other) {
        return compareTo(other) >= 0;
    }
}
