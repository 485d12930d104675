package io.ashlar.cli.backup;

import io.ashlar.api.Api;
import io.ashlar.api.Schemas;
import io.ashlar.cli.client.Connection;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code ashlar volume live-import}. */
@Command(
        name = "live-import",
        description = {
            "Create a volume from an NBD export, and use it while it is copied.",
            "Serve a disk image or another array's LUN with 'qemu-nbd --read-only --persistent --shared 0 --export-name NAME', with another name for each image. Every node must reach it, and it must not change until the copy is complete."
        })
public final class LiveImportCommand implements Runnable {
    @Mixin private final Connection connection = new Connection();
    @Mixin private final WaitOption wait = new WaitOption();

    @Parameters(index = "0", paramLabel = "URL", description = "nbd://HOST[:PORT]/NAME")
    private String source = "";

    @Parameters(index = "1", paramLabel = "NAME", description = "The new volume.")
    private String name = "";

    @Option(names = "--pool", paramLabel = "POOL", description = "Its pool; default: 'default'.")
    private @Nullable String pool;

    @Option(
            names = "--block-size",
            paramLabel = "BYTES",
            description = "The logical block size of the source: 512 (default) or 4096.")
    private @Nullable Integer logicalBlockBytes;

    @Option(names = "--encrypted", description = "Encrypt it.")
    private boolean isEncrypted;

    @Override
    public void run() {
        var request = new Schemas.LiveImport(name, source, pool, logicalBlockBytes, isEncrypted);
        var reply = connection.send(Api.importLive(request));
        wait.forFills(connection, reply.json(), () -> List.of(reply.value()));
    }
}
