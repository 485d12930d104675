package io.ashlar.control.mirrors;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.common.crypt.ClusterKeys;
import io.ashlar.control.core.ControlAccess;
import io.ashlar.control.core.Environment;
import io.ashlar.metadata.mirrors.MirrorCommand;
import io.ashlar.metadata.mirrors.MirrorPeer;
import io.ashlar.testsupport.FakeMetadata;
import io.ashlar.testsupport.Fixtures;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import org.junit.jupiter.api.Test;

/** A client has a thread, sockets and its peer's token, so it must not outlive the pairing. */
final class PeerClientsTest {
    private final FakeMetadata metadata = Fixtures.founded();
    private final ClusterKeys keys = ClusterKeys.of(List.of(ClusterKeys.newKey()));
    private final List<String> calls = new ArrayList<>();

    @Test
    void theClientOfARemovedPeerIsClosed() {
        metadata.activate(2);
        pair("north");
        pair("south");
        var control = new ControlAccess(metadata, Environment.system(System::nanoTime));
        var clients = new PeerClients(control, () -> keys, (name, _, _) -> recordingClient(name));
        clients.of("north");
        clients.of("south");

        metadata.apply(new MirrorCommand.DeleteMirrorPeer("north"));
        clients.closeRemoved();
        assertThat(calls).containsExactly("close north");
    }

    private void pair(String name) {
        var link =
                new MirrorPeer.Link(
                        new UUID(1, name.hashCode()),
                        List.of(name + ":7480"),
                        "fingerprint",
                        "hash of " + name,
                        keys.seal(MirrorPeer.purpose(name), new byte[] {'t'}));
        var peer = new MirrorPeer(name, Optional.empty(), Optional.of(link));
        metadata.apply(new MirrorCommand.SetMirrorPeer(peer, Optional.empty()));
    }

    private PeerClient recordingClient(String name) {
        return (PeerClient)
                Proxy.newProxyInstance(
                        getClass().getClassLoader(),
                        new Class<?>[] {PeerClient.class},
                        (_, method, _) -> calls.add(method.getName() + " " + name));
    }
}
