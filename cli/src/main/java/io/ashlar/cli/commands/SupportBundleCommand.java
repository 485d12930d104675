package io.ashlar.cli.commands;

import io.ashlar.api.Api;
import io.ashlar.api.Response;
import io.ashlar.cli.client.Connection;
import io.ashlar.cli.common.CliException;
import io.ashlar.cli.common.OutputFiles;
import io.ashlar.cli.common.PrivateFile;
import io.ashlar.common.ByteSize;
import io.ashlar.common.Reason;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.channels.Channels;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/** {@code ashlar support-bundle}. */
@Command(
        name = "support-bundle",
        description = {
            "Save the cluster's state, and the logs, metrics and thread dumps of all nodes, in one"
                    + " ZIP file.",
            "It holds names and addresses, but no keys, tokens, host secrets or volume data. It"
                    + " works without a Raft leader."
        })
public final class SupportBundleCommand implements Runnable {
    private static final DateTimeFormatter DEFAULT_NAME =
            DateTimeFormatter.ofPattern("'ashlar-support-'yyyyMMdd-HHmmss'.zip'", Locale.ROOT)
                    .withZone(ZoneOffset.UTC);

    @Mixin private Connection connection;

    @Parameters(
            arity = "0..1",
            paramLabel = "FILE",
            description = "A new file, or a directory for it; default: ashlar-support-TIME.zip.")
    private @Nullable Path target;

    @Override
    public void run() {
        Path file = chooseFile();
        Response response = connection.client().download(Api.makeSupportBundle());
        write(file, response.body());

        ObjectNode result = JsonMapper.shared().createObjectNode();
        result.put("file", file.toString()).put("bytes", response.body().length);
        var missing = result.putArray("missingNodes");
        for (String node : missingNodes(response)) {
            missing.add(Integer.parseInt(node));
            connection.warn("node " + node + " did not answer; copy its log from its server");
        }
        connection.print(
                result,
                () -> "wrote " + file + ", " + ByteSize.format(response.body().length) + "\n");
    }

    private Path chooseFile() {
        Path name = Path.of(DEFAULT_NAME.format(Instant.now()));
        Path file =
                target == null ? name : Files.isDirectory(target) ? target.resolve(name) : target;
        if (Files.exists(file, LinkOption.NOFOLLOW_LINKS)) {
            throw CliException.failed(file + " exists; name another file");
        }
        OutputFiles.checkDirectoryOf(file);
        return file;
    }

    private static List<String> missingNodes(Response response) {
        return response.headers()
                .firstValue("Ashlar-Missing-Nodes")
                .map(nodes -> List.of(nodes.split(",")))
                .orElse(List.of());
    }

    private static void write(Path file, byte[] archive) {
        try (OutputStream out = Channels.newOutputStream(PrivateFile.create(file))) {
            out.write(archive);
        } catch (IOException e) {
            String rest = file.toFile().delete() || !Files.exists(file) ? "" : ", and delete it";
            throw CliException.failed(
                    "cannot write " + file + ": " + Reason.of(e) + "; choose another place" + rest);
        }
    }
}
