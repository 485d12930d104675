package io.ashlar.metadata.state;

import io.ashlar.common.ChapSecrets;
import io.ashlar.common.crypt.ClusterKeys;
import io.ashlar.common.crypt.KeyId;
import io.ashlar.common.crypt.Sealed;
import io.ashlar.common.crypt.SealedChap;
import io.ashlar.common.crypt.SealedNvmeKeys;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * A host that was made known.
 *
 * @param name its initiator name
 * @param clear what it logs in with, as versions before cluster keys kept it. Never together with
 *     {@code sealed}
 * @param sealed what it logs in with; without either, it has no CHAP secret
 * @param nvme what it authenticates with over NVMe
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

    /** Whether it must prove itself at a login. */
    public boolean hasSecrets() {
        return clear.isPresent() || sealed.isPresent();
    }

    /** Whether it can ask the target to prove itself, too. */
    public boolean isMutual() {
        return clear.flatMap(ChapSecrets::target).isPresent()
                || sealed.flatMap(SealedChap::target).isPresent();
    }

    /**
     * What it logs in with; {@link ChapSecrets#UNREADABLE} if these keys do not open it, so that
     * nobody logs in unproven for want of a key.
     */
    public Optional<ChapSecrets> chap(ClusterKeys keys) {
        return sealed.isPresent()
                ? Optional.of(sealed.get().open(keys, name).orElse(ChapSecrets.UNREADABLE))
                : clear;
    }
}
