package io.ashlar.cli.backup;

import io.ashlar.backup.format.RepositoryKey;
import io.ashlar.backup.store.StorageException;
import io.ashlar.backup.store.StoreLocation;
import io.ashlar.cli.common.CliException;
import io.ashlar.cli.common.OutputFiles;
import io.ashlar.cli.common.SecretFile;
import io.ashlar.cli.common.TextFile;
import io.ashlar.common.Reason;
import io.ashlar.common.crypt.Nonces;
import io.ashlar.common.crypt.Secret;
import io.ashlar.common.files.DurableFile;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.time.Instant;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options that, with its URL, open a repository. */
final class LocationOptions {

    @Option(
            names = "--key-file",
            paramLabel = "FILE",
            required = true,
            description = "The repository's key.")
    private Path keyFile = Path.of("");

    @Option(
            names = "--endpoint",
            paramLabel = "URL",
            description = "The S3 server, such as https://s3.example.com; default: AWS.")
    private String endpoint = "";

    @Option(
            names = "--region",
            paramLabel = "REGION",
            description = "The bucket's region; default: us-east-1.")
    private String region = "";

    @Option(
            names = "--access-key-id",
            paramLabel = "ID",
            description = "For S3; default: $AWS_ACCESS_KEY_ID.")
    private @Nullable String accessKeyId;

    @Option(
            names = "--secret-file",
            paramLabel = "FILE",
            description =
                    "Holds the secret access key; - for standard input. Default: $AWS_SECRET_ACCESS_KEY.")
    private @Nullable String secretFile;

    @Option(
            names = "--ca-file",
            paramLabel = "FILE",
            description =
                    "The CA of the S3 server, in PEM format; default: the CAs that the machine trusts.")
    private @Nullable Path caFile;

    @Option(
            names = "--session-token-file",
            paramLabel = "FILE",
            description =
                    "File with the session token for temporary credentials. Default: $AWS_SESSION_TOKEN, if the access key is from the environment too.")
    private @Nullable Path tokenFile;

    @Option(
            names = "--credential-chain",
            description =
                    "Use no access key: each machine finds credentials as the AWS SDK does, in its environment, its profile or its instance role.")
    private boolean usesCredentialChain;

    @Option(
            names = "--virtual-host",
            description = "Address the bucket as BUCKET.HOST of the endpoint, not as HOST/BUCKET.")
    private boolean usesVirtualHost;

    @Option(
            names = "--as-of",
            paramLabel = "TIME",
            description =
                    "Open the bucket read-only, as of a time before an attack, such as 2026-12-17T10:00:00Z.")
    private @Nullable Instant asOf;

    Path keyFile() {
        return keyFile;
    }

    StoreLocation location(String url) {
        boolean hasKey = url.startsWith("s3:") && !usesCredentialChain;
        String id = accessKeyId != null ? accessKeyId : variable(hasKey, "AWS_ACCESS_KEY_ID");
        String secret =
                secretFile != null
                        ? SecretFile.text(secretFile)
                        : variable(hasKey, "AWS_SECRET_ACCESS_KEY");
        String token =
                tokenFile != null
                        ? TextFile.read(tokenFile).strip()
                        : variable(hasKey && accessKeyId == null, "AWS_SESSION_TOKEN");
        try {
            return new StoreLocation(
                    url,
                    endpoint,
                    region,
                    id,
                    Secret.of(secret),
                    caFile == null ? "" : TextFile.read(caFile),
                    new StoreLocation.Options(
                            Secret.of(token),
                            usesCredentialChain,
                            usesVirtualHost,
                            0,
                            asOf == null ? 0 : asOf.toEpochMilli()));
        } catch (StorageException e) {
            throw CliException.usage(e.getMessage());
        }
    }

    private static String variable(boolean isUsed, String name) {
        return isUsed ? System.getenv().getOrDefault(name, "").strip() : "";
    }

    RepositoryKey key() {
        return RepositoryKey.parse(TextFile.read(keyFile))
                .orElseThrow(() ->
                        CliException.failed(
                                keyFile
                                        + " is not the key of a backup repository; give the file that 'ashlar backup repository add' has written"));
    }

    /** The file is durable before any backup depends on it. Returns whether it is new. */
    boolean generateKeyIfMissing() {
        if (Files.exists(keyFile, LinkOption.NOFOLLOW_LINKS)) {
            return false;
        }
        OutputFiles.checkDirectoryOf(keyFile);
        byte[] key =
                RepositoryKey.generate(Nonces.system())
                        .reveal()
                        .getBytes(StandardCharsets.US_ASCII);
        try {
            DurableFile.write(keyFile, key, DurableFile.PRIVATE);
            return true;
        } catch (IOException e) {
            throw CliException.failed(
                    "cannot write " + keyFile + ": " + Reason.of(e) + "; choose another file");
        }
    }
}
