package io.ashlar.common.crypt;

import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * A host's {@link NvmeKeys} as the control state keeps them: the text form of each, encrypted and
 * bound to its purpose and to the host's name.
 */
public record SealedNvmeKeys(
        Optional<Sealed> host, Optional<Sealed> controller, Optional<Sealed> tls) {
    public static final SealedNvmeKeys NONE =
            new SealedNvmeKeys(Optional.empty(), Optional.empty(), Optional.empty());

    private static final String HOST = "dhchap host ";
    private static final String CONTROLLER = "dhchap controller ";
    private static final String TLS = "nvme tls ";

    public static SealedNvmeKeys of(ClusterKeys keys, String name, NvmeKeys clear) {
        return new SealedNvmeKeys(
                seal(keys, HOST + name, clear.host()),
                seal(keys, CONTROLLER + name, clear.controller()),
                seal(keys, TLS + name, clear.tls()));
    }

    private static Optional<Sealed> seal(ClusterKeys keys, String purpose, Optional<NvmeKey> key) {
        return key.map(each -> keys.seal(purpose, each.reveal().getBytes(StandardCharsets.UTF_8)));
    }

    /** The keys; {@link NvmeKeys#UNREADABLE} if these cluster keys do not decrypt all of them. */
    public NvmeKeys open(ClusterKeys keys, String name) {
        NvmeKeys clear =
                new NvmeKeys(
                        open(keys, HOST + name, NvmeKey.Kind.DHCHAP, host),
                        open(keys, CONTROLLER + name, NvmeKey.Kind.DHCHAP, controller),
                        open(keys, TLS + name, NvmeKey.Kind.TLS, tls));
        boolean isComplete =
                clear.host().isPresent() == host.isPresent()
                        && clear.controller().isPresent() == controller.isPresent()
                        && clear.tls().isPresent() == tls.isPresent();
        return isComplete ? clear : NvmeKeys.UNREADABLE;
    }

    private static Optional<NvmeKey> open(
            ClusterKeys keys, String purpose, NvmeKey.Kind kind, Optional<Sealed> sealed) {
        return sealed.flatMap(each -> keys.open(purpose, each))
                .map(text -> NvmeKey.parse(kind, new String(text, StandardCharsets.UTF_8)));
    }

    /** A copy with the DH-HMAC-CHAP keys of {@code other}. */
    public SealedNvmeKeys withDhchapOf(SealedNvmeKeys other) {
        return new SealedNvmeKeys(other.host, other.controller, tls);
    }

    /** A copy with the TLS key of {@code other}. */
    public SealedNvmeKeys withTlsOf(SealedNvmeKeys other) {
        return new SealedNvmeKeys(host, controller, other.tls);
    }

    public List<Sealed> all() {
        return Stream.of(host, controller, tls).flatMap(Optional::stream).toList();
    }

    public boolean isEmpty() {
        return equals(NONE);
    }
}
