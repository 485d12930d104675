package io.ashlar.metadata.hosts;

import io.ashlar.common.crypt.ChapSecrets;
import io.ashlar.common.crypt.ClusterKeys;
import io.ashlar.common.crypt.KeyId;
import io.ashlar.common.crypt.Sealed;
import io.ashlar.common.crypt.SealedChap;
import io.ashlar.common.crypt.SealedNvmeKeys;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * A host.
 *
 * @param name its initiator name
 * @param clear its unencrypted CHAP secrets, as versions before cluster keys stored them; never
 *     together with {@code sealed}
 * @param sealed its encrypted CHAP secrets; without either, it has none
 * @param nvme its NVMe keys
 */
public record HostRecord(
        String name,
        Optional<ChapSecrets> clear,
        Optional<SealedChap> sealed,
        SealedNvmeKeys nvme) {
    public HostRecord(String name, Optional<ChapSecrets> clear, Optional<SealedChap> sealed) {
        this(name, clear, sealed, SealedNvmeKeys.NONE);
    }

    public HostRecord(String name) {
        this(name, Optional.empty(), Optional.empty());
    }

    public HostRecord withClear(Optional<ChapSecrets> chap) {
        return new HostRecord(name, chap, Optional.empty(), nvme);
    }

    public HostRecord with(SealedChap chap) {
        return new HostRecord(name, Optional.empty(), Optional.of(chap), nvme);
    }

    public HostRecord with(SealedNvmeKeys keys) {
        return new HostRecord(name, clear, sealed, keys);
    }

    /** The cluster keys that its secrets are encrypted with, each once. */
    public List<KeyId> clusterKeys() {
        return Stream.concat(sealed.map(SealedChap::initiator).stream(), nvme.all().stream())
                .map(Sealed::key)
                .distinct()
                .toList();
    }

    /** Whether it must authenticate with CHAP. */
    public boolean hasSecrets() {
        return clear.isPresent() || sealed.isPresent();
    }

    /** Whether it can use mutual CHAP. */
    public boolean isMutual() {
        return clear.flatMap(ChapSecrets::target).isPresent()
                || sealed.flatMap(SealedChap::target).isPresent();
    }

    /**
     * Its CHAP secrets; {@link ChapSecrets#UNREADABLE} if these keys cannot decrypt them, so that a
     * missing key never disables authentication.
     */
    public Optional<ChapSecrets> chap(ClusterKeys keys) {
        return sealed.isPresent()
                ? Optional.of(sealed.get().open(keys, name).orElse(ChapSecrets.UNREADABLE))
                : clear;
    }
}
