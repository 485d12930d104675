package io.ashlar.cli.backup;

import io.ashlar.api.Api;
import io.ashlar.api.Schemas;
import io.ashlar.backup.store.StoreLocation;
import io.ashlar.cli.client.Action;
import io.ashlar.cli.client.ConfirmingConnection;
import io.ashlar.cli.client.Connection;
import io.ashlar.cli.client.ReducingConnection;
import io.ashlar.cli.common.CliException;
import io.ashlar.common.PrintableText;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code ashlar backup repository}. */
@Command(
        name = "repository",
        description =
                "Add, list, check and delete backup repositories (S3 buckets or directories).",
        addMethodSubcommands = false)
final class RepositoryCommand {

    @Command(
            name = "add",
            description = {
                "Create a repository, open an existing one, or change its address or credentials.",
                "A key file that does not exist is generated. Keep a copy outside the cluster: without it, no backup can be restored after the cluster is lost."
            })
    void add(
            @Mixin ReducingConnection connection,
            @Mixin LocationOptions options,
            @Option(
                            names = "--create",
                            description =
                                    "For a name that is already configured: create an empty repository if the URL has none.")
                    boolean create,
            @Option(
                            names = "--object-lock",
                            paramLabel = "TIME",
                            description =
                                    "Keep all objects immutable for this long after each backup, with S3 Object Lock; 0 for no locks. Default: as before.")
                    @Nullable String objectLock,
            @Parameters(index = "0", paramLabel = "NAME", description = "Its name in this cluster.")
                    String name,
            @Parameters(
                            index = "1",
                            paramLabel = "URL",
                            description =
                                    "s3://BUCKET/PREFIX, or a directory that every node has mounted.")
                    String url) {
        StoreLocation location = options.location(url);
        boolean isKeyNew = options.generateKeyIfMissing();
        String token =
                new String(location.options().sessionToken().reveal(), StandardCharsets.UTF_8);
        long asOf = location.options().asOfMillis();
        var request =
                new Schemas.SetBackupRepository(
                        url,
                        location.endpoint(),
                        location.region(),
                        location.accessKeyId(),
                        new String(location.secretAccessKey().reveal(), StandardCharsets.UTF_8),
                        options.key().reveal(),
                        location.caCertificates(),
                        token.isEmpty() ? null : token,
                        location.options().usesCredentialChain() ? true : null,
                        location.options().usesVirtualHost() ? true : null,
                        create ? true : null,
                        connection.optionalSeconds(objectLock),
                        asOf == 0 ? null : Instant.ofEpochMilli(asOf).toString());
        if (isKeyNew) {
            connection.warn(
                    options.keyFile()
                            + " has a new key. Keep a copy outside the cluster: no backup can be restored without it");
        }
        connection.print(
                Api.setBackupRepository(name, request),
                repository -> {
                    for (var check : connection.call(Api.checkBackupRepository(name))) {
                        if (check.problem() != null) {
                            connection.warn(
                                    "node "
                                            + check.node()
                                            + ": "
                                            + PrintableText.escape(check.problem()));
                        }
                    }
                    boolean isNew = Boolean.TRUE.equals(repository.isCreated());
                    return "repository "
                            + name
                            + " is ready"
                            + (isNew ? "; it is new and empty\n" : "\n");
                });
    }

    @Command(name = "list", description = "List the repositories.")
    void list(@Mixin Connection connection) {
        connection.print(Api.listBackupRepositories(), BackupText::repositories);
    }

    @Command(
            name = "check",
            description =
                    "Check that every node can read and write a repository; exit code 1 if one cannot.")
    void check(
            @Mixin Connection connection,
            @Parameters(paramLabel = "NAME", description = "The repository.") String name) {
        var reply = connection.send(Api.checkBackupRepository(name));
        connection.print(reply, BackupText::checks);
        long failed = reply.value().stream().filter(check -> check.problem() != null).count();
        if (failed > 0) {
            throw CliException.failed(failed + " nodes cannot use repository " + name);
        }
    }

    @Command(
            name = "delete",
            description = "Delete a repository from this cluster; its backups are kept.")
    void delete(
            @Mixin ConfirmingConnection connection,
            @Parameters(paramLabel = "NAME", description = "The repository.") String name) {
        connection.change(
                Action.of(
                        "delete repository "
                                + name
                                + "; its backups can then be read only with its key file"),
                Api.removeBackupRepository(name),
                "repository " + name + " deleted; its backups stay\n");
    }
}
