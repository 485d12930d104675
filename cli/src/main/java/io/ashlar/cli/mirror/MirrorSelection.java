package io.ashlar.cli.mirror;

import io.ashlar.cli.client.ConfirmingConnection;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The arguments of a change of roles: one mirror, or all mirrors with a peer. */
final class MirrorSelection {
    @Parameters(index = "0", arity = "0..1", paramLabel = "NAME", description = "The mirror.")
    private @Nullable String name;

    @Option(
            names = "--peer",
            paramLabel = "PEER",
            description = "Instead of one mirror, all that have this peer.")
    private @Nullable String peer;

    void run(ConfirmingConnection connection, Consumer<String> one, Consumer<PeerMirrors> all) {
        if (name != null && peer == null) {
            one.accept(name);
        } else if (name == null && peer != null) {
            all.accept(new PeerMirrors(connection, peer));
        } else {
            throw connection.usage("give either the NAME of a mirror or --peer");
        }
    }
}
