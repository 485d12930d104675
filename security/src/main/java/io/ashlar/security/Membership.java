package io.ashlar.security;

import java.util.Optional;

/** Decides whether a node with a valid certificate still belongs to the cluster. Thread-safe. */
public interface Membership {
    Membership ANY = _ -> Optional.empty();

    /** Why the node is refused; empty if it is accepted. Must not block. */
    Optional<String> refusal(NodeIdentity peer);
}
