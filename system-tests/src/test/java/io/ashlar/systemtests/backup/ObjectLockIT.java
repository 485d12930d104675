package io.ashlar.systemtests.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.systemtests.cluster.DevCluster;
import io.ashlar.systemtests.cluster.Waiting;
import io.ashlar.systemtests.cluster.WithCluster;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import software.amazon.awssdk.auth.credentials.AwsBasicCredentials;
import software.amazon.awssdk.core.checksums.RequestChecksumCalculation;
import software.amazon.awssdk.core.sync.RequestBody;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.model.ObjectVersion;
import software.amazon.awssdk.services.s3.model.S3Exception;
import software.amazon.awssdk.services.s3.model.S3Object;

/** An attacker with the cluster's own S3 credentials, against Ceph's radosgw and MinIO. */
@Tag("backup")
@ExtendWith(WithCluster.class)
final class ObjectLockIT {
    private static final int MIB = 1 << 20;
    private static final String BUCKET = "locked";
    private static final int LOCK_SECONDS = 40;
    private static final String STRAY = "rack1/series/stray";

    @TempDir private Path server;
    @TempDir private Path files;

    @Test
    @Tag("needs.root")
    void radosgw(DevCluster cluster) throws Exception {
        restoreAfterAllObjectsAreOverwrittenAndDeleted(cluster, "radosgw");
    }

    @Test
    @Tag("needs.micromamba")
    void minio(DevCluster cluster) throws Exception {
        restoreAfterAllObjectsAreOverwrittenAndDeleted(cluster, "minio");
    }

    /**
     * The tests share a cluster, so the volume, the policy and the repository are named after the
     * script.
     */
    private void restoreAfterAllObjectsAreOverwrittenAndDeleted(DevCluster cluster, String script)
            throws Exception {
        try (var s3 =
                        new S3Server(
                                script, server, Integer.getInteger("ashlar.portOffset", 0) + 8620);
                S3Client client = client(s3)) {
            client.createBucket(request -> request.bucket(BUCKET).objectLockEnabledForBucket(true));
            client.createBucket(request -> request.bucket("plain"));
            var shell = new Shell(cluster, files, s3);
            String add =
                    "ashlar backup repository add %s s3://%s/rack1 --endpoint $S3_URL --key-file key ";
            assertThat(shell.tryTo(add.formatted("plain", "plain") + "--object-lock 1d").errors())
                    .contains("does not enforce Object Lock");
            shell.run(add.formatted(script, BUCKET) + "--object-lock " + LOCK_SECONDS + "s");
            MirroredVolume db = MirroredVolume.create(cluster, files, script, 64 * MIB);
            db.writeRandom(MIB, 20 * MIB);
            shell.run(
                    "ashlar backup policy set %1$s %1$s --repository %1$s --every 0 --wait"
                            .formatted(script));

            // The second backup needs the objects of the first, whose own locks have ended by then.
            shell.awaitCondition("BACKUP_LOCKS_EXPIRED", true);
            Thread.sleep(Duration.ofSeconds(LOCK_SECONDS / 2));
            db.writeRandom(2 * MIB, 4096);
            String pack =
                    keys(client).filter(key -> key.contains("/packs/")).findFirst().orElseThrow();
            List<String> strays = List.of(STRAY, pack.replace("0000000001-", "0000000009-"));
            strays.forEach(key -> put(client, key));
            shell.run("ashlar backup run " + script + " --wait");
            Waiting.until(
                    "the locks are extended",
                    MirroredVolume.TIMEOUT,
                    () -> !shell.policy(script).hasNonNull("task"),
                    () -> shell.policy(script).toString());
            assertThat(shell.policy(script).at("/last/storedBytes").asLong()).isLessThan(MIB);
            for (String key : strays) {
                assertThat(
                                client.headObject(request -> request.bucket(BUCKET).key(key))
                                        .objectLockRetainUntilDate())
                        .as("the lock of %s, which no manifest names", key)
                        .isNull();
            }
            Instant before = Instant.now();

            destroy(client);

            assertThat(shell.tryTo("ashlar backup list " + script).exitCode()).isOne();
            shell.run(add.formatted(script + "-rescue", BUCKET) + "--as-of " + before);
            shell.run(
                    "ashlar backup restore %1$s-rescue %1$s --suffix .restored --wait"
                            .formatted(script));
            MirroredVolume.of(cluster, script + ".restored", db.file()).assertEqual();
            shell.run(
                    "ashlar backup extract s3://locked/rack1 "
                            + script
                            + " out.img --endpoint $S3_URL --key-file key --as-of "
                            + before);
            MirroredVolume.assertEqual(files.resolve("out.img").toString(), db.file());
            shell.run("ashlar backup policy delete " + script + " --yes");
        }
    }

    private static Stream<String> keys(S3Client client) {
        return client.listObjectsV2Paginator(request -> request.bucket(BUCKET)).contents().stream()
                .map(S3Object::key);
    }

    private static void put(S3Client client, String key) {
        client.putObject(
                request -> request.bucket(BUCKET).key(key), RequestBody.fromString("pay up"));
    }

    private static S3Client client(S3Server s3) {
        return S3Client.builder()
                .endpointOverride(URI.create(s3.url()))
                .region(Region.US_EAST_1)
                .forcePathStyle(true)
                .requestChecksumCalculation(RequestChecksumCalculation.WHEN_REQUIRED)
                .credentialsProvider(
                        () -> AwsBasicCredentials.create(S3Server.KEY_ID, S3Server.SECRET))
                .build();
    }

    /**
     * Deletes every version that it can, overwrites every object, and then deletes every other one.
     */
    private static void destroy(S3Client client) {
        List<ObjectVersion> versions =
                client
                        .listObjectVersionsPaginator(request -> request.bucket(BUCKET))
                        .versions()
                        .stream()
                        .toList();
        int refused = 0;
        for (ObjectVersion version : versions) {
            try {
                client.deleteObject(request ->
                        request.bucket(BUCKET)
                                .key(version.key())
                                .versionId(version.versionId())
                                .bypassGovernanceRetention(true));
            } catch (S3Exception e) {
                assertThat(e.statusCode()).isIn(400, 403);
                refused++;
            }
        }
        assertThat(refused).isGreaterThan(3);
        for (int i = 0; i < versions.size(); i++) {
            String key = versions.get(i).key();
            put(client, key);
            if (i % 2 == 0) {
                client.deleteObject(request -> request.bucket(BUCKET).key(key));
            }
        }
    }
}
