package io.ashlar.metadata.mirrors;

import io.ashlar.common.VolumeId;
import io.ashlar.common.crypt.KeyId;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;
import java.util.stream.Stream;

/**
 * Peers and mirrors.
 *
 * @param peers by name
 * @param all by name
 * @param byVolume an index of {@code all}, for the data path
 */
public record MirrorBook(
        SortedMap<String, MirrorPeer> peers,
        SortedMap<String, Mirror> all,
        SortedMap<VolumeId, Mirror> byVolume) {
    public static final MirrorBook EMPTY = of(List.of(), List.of());

    /** Of entries with the same name, the last one counts. */
    public static MirrorBook of(Collection<MirrorPeer> peers, Collection<Mirror> mirrors) {
        SortedMap<String, MirrorPeer> named = new TreeMap<>();
        peers.forEach(peer -> named.put(peer.name(), peer));
        SortedMap<String, Mirror> all = new TreeMap<>();
        mirrors.forEach(mirror -> all.put(mirror.name(), mirror));
        SortedMap<VolumeId, Mirror> byVolume = new TreeMap<>();
        all.values()
                .forEach(mirror ->
                        mirror.volumes().keySet().forEach(id -> byVolume.put(id, mirror)));
        return new MirrorBook(
                Collections.unmodifiableSortedMap(named),
                Collections.unmodifiableSortedMap(all),
                Collections.unmodifiableSortedMap(byVolume));
    }

    /** Whether the volume is in a mirror of which this cluster is not the source. */
    public boolean isStandby(VolumeId volume) {
        Mirror mirror = byVolume.get(volume);
        return mirror != null && mirror.role() != Mirror.Role.SOURCE;
    }

    /** The cluster key that seals the token of each paired peer. */
    public SortedMap<String, KeyId> tokenKeys() {
        SortedMap<String, KeyId> keys = new TreeMap<>();
        peers.forEach(
                (name, peer) -> peer.link().ifPresent(link -> keys.put(name, link.token().key())));
        return keys;
    }

    public Optional<Mirror> withId(UUID id) {
        return all.values().stream().filter(mirror -> mirror.id().equals(id)).findFirst();
    }

    public MirrorBook with(Mirror mirror) {
        return of(peers.values(), Stream.concat(all.values().stream(), Stream.of(mirror)).toList());
    }

    public MirrorBook with(MirrorPeer peer) {
        return of(Stream.concat(peers.values().stream(), Stream.of(peer)).toList(), all.values());
    }

    public MirrorBook without(String mirror) {
        return of(
                peers.values(),
                all.values().stream().filter(each -> !each.name().equals(mirror)).toList());
    }

    public MirrorBook withoutPeer(String peer) {
        return of(
                peers.values().stream().filter(each -> !each.name().equals(peer)).toList(),
                all.values());
    }
}
