package io.ashlar.cli.check;

import io.ashlar.cli.common.NodePort;
import io.ashlar.common.HostPort;
import java.net.InetAddress;

/** An address on which a server listens. */
record Endpoint(NodePort port, HostPort address) {
    InetAddress host() {
        return address.socketAddress().getAddress();
    }

    @Override
    public String toString() {
        return address + " (" + port.key() + ")";
    }
}
