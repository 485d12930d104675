package io.ashlar.common.crypt;

import java.util.Optional;

/**
 * The keys with which a host authenticates over NVMe/TCP.
 *
 * @param host authenticates the host by DH-HMAC-CHAP
 * @param controller authenticates the controller, if the host asks; only with {@code host}
 * @param tls the pre-shared key without which the host cannot connect
 */
public record NvmeKeys(
        Optional<NvmeKey> host, Optional<NvmeKey> controller, Optional<NvmeKey> tls) {
    public static final NvmeKeys NONE =
            new NvmeKeys(Optional.empty(), Optional.empty(), Optional.empty());

    /**
     * Stands for keys that this node cannot decrypt. It is random, so that code which does not
     * check for it admits nobody.
     */
    public static final NvmeKeys UNREADABLE =
            new NvmeKeys(
                    Optional.of(NvmeKey.generate(NvmeKey.Kind.DHCHAP, Nonces.system())),
                    Optional.empty(),
                    Optional.empty());

    public boolean isEmpty() {
        return equals(NONE);
    }
}
