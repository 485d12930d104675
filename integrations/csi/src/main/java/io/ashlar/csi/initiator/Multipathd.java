package io.ashlar.csi.initiator;

import io.ashlar.common.files.DurableFile;
import io.ashlar.csi.linux.Programs;
import io.ashlar.csi.rpc.CsiException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Sets up the host's multipath daemon for Ashlar's volumes. */
final class Multipathd {
    private static final Logger LOG = LoggerFactory.getLogger(Multipathd.class);
    private static final String FILE = "/etc/multipath/conf.d/ashlar.conf";

    private Multipathd() {}

    /**
     * Installs the device section if there is none. Without it, I/O fails as soon as no path is up.
     */
    static void prepare() throws IOException {
        Programs.Result configuration = Programs.onHost("multipathd", "show", "config");
        if (!configuration.isSuccess() || !configuration.output().contains("defaults {")) {
            throw CsiException.failedPrecondition(
                    "multipathd does not answer on this node; install multipath-tools, and start multipathd");
        }
        if (configuration.output().contains("ASHLAR")) {
            return;
        }
        Path file = Path.of("/proc/1/root" + FILE);
        if (!Files.exists(file)) {
            try (InputStream shipped = Multipathd.class.getResourceAsStream("multipath.conf")) {
                Programs.onHost("mkdir", "-p", Path.of(FILE).resolveSibling("").toString())
                        .orThrow();
                DurableFile.write(file, shipped.readAllBytes(), DurableFile.PUBLIC);
            } catch (IOException e) {
                throw CsiException.failedPrecondition(
                        "cannot write %s on this node (%s); add Ashlar's device section to its multipath configuration",
                        FILE, CsiException.describe(e));
            }
            LOG.info("installed {} on the host", FILE);
        }
        Programs.onHost("multipathd", "reconfigure").orThrow();
    }
}
