package io.ashlar.csi.initiator;

import io.ashlar.common.files.DurableFile;
import io.ashlar.csi.linux.Programs;
import io.ashlar.csi.rpc.CsiException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Sets up the host's multipath daemon for Ashlar's volumes. */
final class Multipathd {
    private static final Logger LOG = LoggerFactory.getLogger(Multipathd.class);
    private static final String FILE = "/etc/multipath/conf.d/ashlar.conf";
    private static final String PRODUCT = "product \"Volume\"\n";

    /** The SHA-256 of the file as releases up to 0.5.0 shipped it, and as 0.6.0 and 0.7.0 did. */
    private static final Set<String> EARLIER_FILES =
            Set.of(
                    "8a12c09b5b90d086818bcae40e089985ed21957504c778b37b264b71c7399164",
                    "ad79d09cea8ccd8829e20f9e17b372173fa162a67f87d2428976e92fe07187c3",
                    "71ac045bd8191e5453a7e429d400a8ffb51c1bd2ec1781af5734c62cea95122b");

    private Multipathd() {}

    /**
     * Installs the device section if there is none, or an outdated one. Without it, I/O fails as
     * soon as no path is up.
     */
    static void prepare() throws IOException {
        Programs.Result configuration = Programs.onHost("multipathd", "show", "config");
        if (!configuration.isSuccess() || !configuration.output().contains("defaults {")) {
            throw CsiException.failedPrecondition(
                    "multipathd does not answer on this node; install multipath-tools, and start multipathd");
        }
        Path file = Path.of("/proc/1/root" + FILE);
        if (isOutdated(file)) {
            update(file);
            return;
        }
        if (configuration.output().contains("ASHLAR")) {
            return;
        }
        if (!Files.exists(file)) {
            try {
                Programs.onHost("mkdir", "-p", Path.of(FILE).resolveSibling("").toString())
                        .orThrow();
                DurableFile.write(file, shipped(), DurableFile.PUBLIC);
            } catch (IOException e) {
                throw CsiException.failedPrecondition(
                        "cannot write %s on this node (%s); add Ashlar's device section to its multipath configuration",
                        FILE, CsiException.describe(e));
            }
            LOG.info("installed {} on the host", FILE);
        }
        Programs.onHost("multipathd", "reconfigure").orThrow();
    }

    /** Whether it is the unedited file of an earlier release. */
    static boolean isOutdated(Path file) throws IOException {
        return Files.isReadable(file) && EARLIER_FILES.contains(sha256(Files.readAllBytes(file)));
    }

    private static String sha256(byte[] bytes) {
        try {
            return HexFormat.of().formatHex(MessageDigest.getInstance("SHA-256").digest(bytes));
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("every JDK has SHA-256", e);
        }
    }

    /** The former settings work, so a read-only file does not keep volumes from attaching. */
    private static void update(Path file) throws IOException {
        try {
            DurableFile.write(file, shipped(), DurableFile.PUBLIC);
        } catch (IOException e) {
            LOG.warn(
                    "cannot update {} on the host ({}); it keeps the settings of an earlier release",
                    FILE,
                    CsiException.describe(e));
            return;
        }
        LOG.info("updated {} on the host", FILE);
        Programs.onHost("multipathd", "reconfigure").orThrow();
    }

    /** The settings of all hosts, and no devices for partitions, which belong to the pods. */
    static byte[] shipped() throws IOException {
        try (InputStream file = Multipathd.class.getResourceAsStream("multipath.conf")) {
            return new String(file.readAllBytes(), StandardCharsets.UTF_8)
                    .replace(PRODUCT, PRODUCT + "        skip_kpartx yes\n")
                    .getBytes(StandardCharsets.UTF_8);
        }
    }
}
