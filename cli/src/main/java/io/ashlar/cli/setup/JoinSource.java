package io.ashlar.cli.setup;

import io.ashlar.cli.common.Invocation;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options that identify the cluster, shared by 'node join' and 'node rejoin'. */
final class JoinSource {
    @Option(
            names = "--token",
            paramLabel = "TOKEN",
            description = "From 'ashlar node token'; '-' reads standard input.")
    @Nullable String token;

    @Option(
            names = "--from",
            paramLabel = "DIRECTORY",
            description =
                    "For an open cluster: a copy of another node's /etc/ashlar. Delete it afterwards.")
    @Nullable Path from;

    void check(Invocation invocation) {
        if ((token == null) == (from == null)) {
            throw invocation.usage(
                    "give --token, from 'ashlar node token'; or --from, for an open cluster");
        }
    }
}
