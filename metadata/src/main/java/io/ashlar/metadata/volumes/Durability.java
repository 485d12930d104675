package io.ashlar.metadata.volumes;

/** The guarantee behind an acknowledged write (docs/dev/protocol.md, "Durability"; ADR 19). */
public enum Durability {
    /** It is on the stable storage of all replicas, and survives the loss of power everywhere. */
    SYNC,
    /**
     * All replicas have it, on two nodes at least, perhaps only in the page cache: it survives any
     * process crash and a power failure on one node. Once flushed it equals {@link #SYNC}.
     */
    REPLICATED
}
