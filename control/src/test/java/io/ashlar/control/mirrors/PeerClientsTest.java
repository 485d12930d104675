package io.ashlar.control.mirrors;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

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

    @Test
    void aClosedClientIsNotReturnedAfterItsReplacementHasFailed() {
        pair("north");
        var control = new ControlAccess(metadata, Environment.system(System::nanoTime));
        MirrorPeer first = control.newest().mirrors().peers().get("north");
        PeerClient.Connector connector =
                (name, link, _) -> {
                    if (!link.equals(first.link().orElseThrow())) {
                        throw new IllegalStateException("too many open files");
                    }
                    calls.add("connect " + name);
                    return recordingClient(name);
                };
        var clients = new PeerClients(control, () -> keys, connector);
        clients.of("north");

        MirrorPeer moved = peer("north", "elsewhere:7480");
        metadata.apply(new MirrorCommand.SetMirrorPeer(moved, Optional.of(first)));
        assertThatThrownBy(() -> clients.of("north")).hasMessage("too many open files");
        metadata.apply(new MirrorCommand.SetMirrorPeer(first, Optional.of(moved)));
        clients.of("north");
        assertThat(calls).containsExactly("connect north", "close north", "connect north");
    }

    private void pair(String name) {
        MirrorPeer peer = peer(name, name + ":7480");
        metadata.apply(new MirrorCommand.SetMirrorPeer(peer, Optional.empty()));
    }

    private MirrorPeer peer(String name, String address) {
        var link =
                new MirrorPeer.Link(
                        new UUID(1, name.hashCode()),
                        List.of(address),
                        "fingerprint",
                        "hash of " + name,
                        keys.seal(MirrorPeer.purpose(name), new byte[] {'t'}));
        return new MirrorPeer(name, Optional.empty(), Optional.of(link));
    }

    private PeerClient recordingClient(String name) {
        return (PeerClient)
                Proxy.newProxyInstance(
                        getClass().getClassLoader(),
                        new Class<?>[] {PeerClient.class},
                        (_, method, _) -> calls.add(method.getName() + " " + name));
    }
}
