package io.ashlar.csi.initiator;

import io.ashlar.csi.model.NodeSecrets;
import io.ashlar.csi.rpc.CsiException;
import io.ashlar.csi.rpc.Periodic;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A node's secrets, without the NVMe key if its kernel cannot use one. Thread-safe. */
final class UsableSecrets {
    private static final Logger LOG = LoggerFactory.getLogger(UsableSecrets.class);

    private final NodeSecrets all;
    private @Nullable NodeSecrets usable;

    UsableSecrets(NodeSecrets all) {
        this.all = all;
        Periodic.attempt("use NVMe/TCP", NvmeFabric::loadModule);
    }

    synchronized NodeSecrets get() {
        if (usable == null) {
            var onlyChap = new NodeSecrets(all.chap(), Optional.empty());
            if (!Files.exists(Path.of("/sys/module/nvme_tcp"))) {
                return onlyChap; // The module may be installed later.
            }
            usable = hasNvmeAuthentication() ? all : onlyChap;
        }
        return usable;
    }

    /** Some kernels without it accept the option {@code dhchap_secret}, and ignore it. */
    private static boolean hasNvmeAuthentication() {
        try (Stream<String> symbols =
                Files.lines(Path.of("/proc/kallsyms"), StandardCharsets.ISO_8859_1)) {
            if (symbols.anyMatch(symbol -> symbol.contains(" nvme_auth_negotiate"))) {
                return true;
            }
            LOG.warn(
                    "this kernel has no DH-HMAC-CHAP, so NVMe/TCP is not authenticated; use a kernel with CONFIG_NVME_HOST_AUTH, or a storage class with protocol: iscsi");
        } catch (IOException e) {
            LOG.warn(
                    "NVMe/TCP is not authenticated, since the kernel's features are unknown: {}",
                    CsiException.describe(e));
        }
        return false;
    }
}
