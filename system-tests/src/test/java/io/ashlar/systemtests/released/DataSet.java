package io.ashlar.systemtests.released;

import io.ashlar.systemtests.packages.Packages;
import io.ashlar.systemtests.packages.ReleasedVersion;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/**
 * What one release has written, and what a later build must find in it.
 *
 * <pre>
 * cluster.tar.zst   the directory of a stopped development cluster; from 0.7.0 on, of a killed one
 * contents.json     its first "address", the "sha256" of its images, and its {@link Records}
 * backups.tar.zst   from 0.4.0 on: "repository", with the policy "nightly", and "test.key"
 * backups.json      the SHA-256 of each volume in the newest backup
 * </pre>
 */
public record DataSet(ReleasedVersion version, Path directory) {
    static final String CLUSTER = "cluster.tar.zst";
    static final String CONTENTS = "contents.json";
    static final String BACKUPS = "backups.tar.zst";
    static final String BACKUP_DIGESTS = "backups.json";

    /** The optional sets that were saved at each release, by the short id of the commit. */
    private static final Path STORED = Packages.HOME.resolve("../shared/released").normalize();

    private static final boolean IGNORES_STORED = Boolean.getBoolean("ashlar.ignoreShared");

    /** The stored set if there is one, else the cached one, which is generated if necessary. */
    public static DataSet of(ReleasedVersion version) throws IOException, InterruptedException {
        return new DataSet(
                version,
                storedCommits().contains(version.shortCommit())
                        ? STORED.resolve(version.shortCommit())
                        : DataSetCache.directoryOf(version));
    }

    /** The short ids of the commits that have a stored set. */
    public static List<String> storedCommits() throws IOException {
        if (IGNORES_STORED || !Files.isDirectory(STORED)) {
            return List.of();
        }
        try (Stream<Path> all = Files.list(STORED)) {
            return all.filter(each -> Files.exists(each.resolve(CONTENTS)))
                    .map(each -> each.getFileName().toString())
                    .toList();
        }
    }

    public JsonNode contents() {
        return json(CONTENTS);
    }

    /** Replaces whatever the directory holds. */
    public void unpackCluster(Path to) throws IOException, InterruptedException {
        Archives.unpack(directory.resolve(CLUSTER), to);
    }

    public boolean hasBackups() {
        return version.isAtLeast(ReleasedVersion.V0_4);
    }

    public JsonNode backupDigests() {
        return json(BACKUP_DIGESTS);
    }

    /** Replaces whatever the directory holds. */
    public void unpackBackups(Path to) throws IOException, InterruptedException {
        Archives.unpack(directory.resolve(BACKUPS), to);
    }

    private JsonNode json(String file) {
        return JsonMapper.shared().readTree(directory.resolve(file));
    }
}
