package io.ashlar.control.mirrors;

import io.ashlar.api.Schemas.PeerAttributes;
import io.ashlar.api.Schemas.PeerExtras;
import io.ashlar.api.Schemas.PeerPoint;
import io.ashlar.api.Schemas.PeerReport;
import io.ashlar.api.Schemas.PeerSnapshot;
import io.ashlar.api.Schemas.PeerVolume;
import io.ashlar.common.VolumeId;
import io.ashlar.metadata.mirrors.Mirror;
import io.ashlar.metadata.mirrors.MirrorAttributes;
import io.ashlar.metadata.mirrors.MirrorChange;
import io.ashlar.metadata.mirrors.MirrorIncoming;
import io.ashlar.metadata.model.QosLimits;
import io.ashlar.metadata.state.ControlState;
import io.ashlar.metadata.volumes.ImportRecord;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import java.util.function.Predicate;

/**
 * Decides what a destination receives next: the users' snapshots that it lacks, oldest first, and
 * then the source's newest point.
 */
final class TransferPlanner {
    private final ControlState state;
    private final Mirror mirror;
    private final PeerReport own;
    private final PeerReport peer;
    private final PeerDetails details;
    private final TransferFailures failures;
    private final PeerPoint target;
    private final Optional<PeerPoint> common;
    private final Map<VolumeId, SnapshotComparison> comparisons = new HashMap<>();
    private final PeerExtras extras;

    TransferPlanner(
            ControlState state,
            Mirror mirror,
            PeerReport own,
            PeerReport peer,
            PeerDetails details,
            TransferFailures failures) {
        this.state = state;
        this.mirror = mirror;
        this.own = own;
        this.peer = peer;
        this.details = details;
        this.failures = failures;
        target = peer.points().getLast();
        common = PeerReports.common(peer, own);
        extras = peer.extras();
    }

    MirrorPlanner.Step next(UUID stream) {
        if (mirror.transfer().filter(each -> isAvailable(each) && !givesWay(each)).isPresent()) {
            return MirrorPlanner.Plain.RECEIVE;
        }
        if (PeerReports.hasNewest(own, peer)) {
            return MirrorPlanner.Plain.WAIT;
        }
        SortedMap<VolumeId, Long> sizes = new TreeMap<>();
        for (PeerVolume volume : peer.volumes()) {
            Long bytes = target.sizes().get(volume.key());
            if (bytes == null) {
                continue;
            }
            VolumeId id = mirror.volume(volume.key()).orElse(null);
            if (id == null) {
                return new MirrorPlanner.CreateCopy(withFreeName(volume), bytes);
            }
            sizes.put(id, bytes);
        }
        return new MirrorPlanner.Change(
                sizes.keySet().stream()
                        .flatMap(id -> snapshotStep(id, stream).stream())
                        .findFirst()
                        .orElseGet(() -> beginPoint(sizes, stream)));
    }

    private boolean givesWay(Mirror.Transfer transfer) {
        return mirror.extras()
                .incoming()
                .snapshot()
                .map(snapshot -> failures.skips(snapshot.reference(), target.id()))
                .orElse(
                        !transfer.point().equals(target.id())
                                && (mirror.extras().isStalled()
                                        || failures.isStuck(transfer.stream())));
    }

    /** Whether the source still has all snapshots that the transfer reads. */
    private boolean isAvailable(Mirror.Transfer transfer) {
        MirrorIncoming incoming = mirror.extras().incoming();
        Optional<PeerPoint> point = PeerReports.find(peer, transfer.point());
        Optional<PeerPoint> base = transfer.base().flatMap(id -> PeerReports.find(peer, id));
        for (var each : mirror.volumes().entrySet()) {
            ImportRecord running = state.imports().running().get(each.getKey());
            if (running == null) {
                continue;
            }
            UUID key = each.getValue();
            MirrorIncoming.Base other = incoming.bases().get(each.getKey());
            boolean hasBase =
                    other == null
                            ? running.base() == 0 || has(base, key)
                            : isListed(key, other.reference());
            if (!has(point, key)
                    || !hasBase
                    || !incoming.snapshot().stream()
                            .allMatch(snapshot -> isListed(key, snapshot.reference()))) {
                return false;
            }
        }
        return point.isPresent();
    }

    private static boolean has(Optional<PeerPoint> point, UUID key) {
        return point.filter(each -> each.sizes().containsKey(key)).isPresent();
    }

    private boolean isListed(UUID key, UUID reference) {
        return listing(key).stream()
                .flatMap(List::stream)
                .map(UserSnapshots::reference)
                .anyMatch(reference::equals);
    }

    /** Empty unless snapshots are mirrored. */
    private Optional<List<PeerSnapshot>> listing(UUID key) {
        return Optional.ofNullable(extras.snapshotDigests().get(key))
                .map(digest -> details.snapshots(key, digest));
    }

    private Optional<SnapshotComparison> comparison(VolumeId id) {
        return listing(key(id))
                .map(theirs ->
                        comparisons.computeIfAbsent(
                                id, _ -> new SnapshotComparison(state, mirror, id, theirs)));
    }

    private UUID key(VolumeId id) {
        return Objects.requireNonNull(mirror.volumes().get(id));
    }

    /** The point gives the copy its name, and until then another volume may have it. */
    private PeerVolume withFreeName(PeerVolume volume) {
        Predicate<String> isTaken = name -> state.volumeNamed(name).isPresent();
        return extras.described() && isTaken.test(volume.name())
                ? new PeerVolume(
                        volume.key(),
                        MirrorAttributes.substitute(volume.name(), isTaken),
                        volume.chunkBytes(),
                        volume.logicalBlockBytes(),
                        volume.encrypted())
                : volume;
    }

    /** The source's layer of a volume in a point; 0 if it is not known. */
    private long layerOf(PeerPoint point, VolumeId id) {
        return extras.layers()
                .getOrDefault(point.id(), Collections.emptySortedMap())
                .getOrDefault(key(id), 0L);
    }

    private Optional<MirrorChange> snapshotStep(VolumeId id, UUID stream) {
        SnapshotComparison comparison = comparison(id).orElse(null);
        if (comparison == null) {
            return Optional.empty();
        }
        Optional<MirrorChange.AlignSnapshots> alignment = comparison.alignment();
        if (alignment.isPresent() && !failures.skips(key(id), target.id())) {
            return Optional.of(alignment.get());
        }
        Optional<PeerSnapshot> next =
                comparison
                        .missing(layerOf(target, id))
                        .filter(each -> !failures.skips(UserSnapshots.reference(each), target.id()))
                        .findFirst();
        return next.map(snapshot -> new TreeMap<>(Map.of(id, snapshot.bytes())))
                .map(sizes -> begin(sizes, stream, next, Collections.emptySortedMap()));
    }

    private MirrorChange beginPoint(SortedMap<VolumeId, Long> sizes, UUID stream) {
        SortedMap<VolumeId, MirrorAttributes> attributes = new TreeMap<>();
        for (PeerAttributes each :
                extras.described() ? details.attributes(target.id()) : List.<PeerAttributes>of()) {
            var limits = new QosLimits(each.iops(), each.bytesPerSecond(), each.burstSeconds());
            mirror.volume(each.key())
                    .filter(sizes::containsKey)
                    .ifPresent(id ->
                            attributes.put(
                                    id, new MirrorAttributes(each.name(), each.labels(), limits)));
        }
        return begin(sizes, stream, Optional.empty(), attributes);
    }

    private MirrorChange begin(
            SortedMap<VolumeId, Long> sizes,
            UUID stream,
            Optional<PeerSnapshot> snapshot,
            SortedMap<VolumeId, MirrorAttributes> attributes) {
        Optional<PeerPoint> ownCommon = common.flatMap(point -> PeerReports.find(own, point.id()));
        SortedSet<VolumeId> incremental = new TreeSet<>();
        SortedMap<VolumeId, MirrorIncoming.Base> bases = new TreeMap<>();
        sizes.forEach((id, bytes) -> {
            long layer = snapshot.map(PeerSnapshot::layer).orElse(layerOf(target, id));
            Long former = ownCommon.map(copy -> copy.sizes().get(key(id))).orElse(null);
            boolean hasPoint =
                    has(common, key(id))
                            && layerOf(common.get(), id) <= layer
                            && former != null
                            && former <= bytes;
            long pointLayer = hasPoint ? layerOf(common.get(), id) : 0;
            comparison(id)
                    .flatMap(each -> each.base(layer, bytes, pointLayer))
                    .ifPresent(base -> bases.put(id, base));
            if (hasPoint || bases.containsKey(id)) {
                incremental.add(id);
            }
        });
        var begin =
                new MirrorChange.Begin(
                        new Mirror.Transfer(
                                stream,
                                target.id(),
                                target.millis(),
                                common.map(PeerPoint::id),
                                Mirror.Cursor.START),
                        sizes,
                        incremental);
        return new MirrorChange.BeginWith(
                begin, new MirrorIncoming(attributes, snapshot.map(UserSnapshots::record), bases));
    }
}
