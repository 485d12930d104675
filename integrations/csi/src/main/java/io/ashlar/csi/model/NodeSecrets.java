package io.ashlar.csi.model;

import java.util.Optional;

/**
 * The secrets with which one node authenticates.
 *
 * @param dhchap empty if the node's kernel has no DH-HMAC-CHAP
 */
public record NodeSecrets(String chap, Optional<String> dhchap) {
    public Optional<String> of(Protocol protocol) {
        return protocol == Protocol.ISCSI ? Optional.of(chap) : dhchap;
    }

    @Override
    public String toString() {
        return "NodeSecrets[hidden]";
    }
}
