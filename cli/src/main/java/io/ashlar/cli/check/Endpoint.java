package io.ashlar.cli.check;

import io.ashlar.cli.common.NodePort;
import io.ashlar.common.HostPort;

/** An address on which a server listens. */
record Endpoint(NodePort port, HostPort address) {
    @Override
    public String toString() {
        return address + " (" + port.key() + ")";
    }
}
