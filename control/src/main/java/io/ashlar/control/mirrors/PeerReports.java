package io.ashlar.control.mirrors;

import io.ashlar.api.Schemas.PeerAttributes;
import io.ashlar.api.Schemas.PeerExtras;
import io.ashlar.api.Schemas.PeerPoint;
import io.ashlar.api.Schemas.PeerReport;
import io.ashlar.api.Schemas.PeerVolume;
import io.ashlar.common.VolumeId;
import io.ashlar.control.checks.MirrorGaps;
import io.ashlar.metadata.mirrors.Mirror;
import io.ashlar.metadata.mirrors.Mirror.Role;
import io.ashlar.metadata.mirrors.MirrorAttributes;
import io.ashlar.metadata.mirrors.MirrorExtras;
import io.ashlar.metadata.mirrors.MirrorPoint;
import io.ashlar.metadata.state.ControlState;
import io.ashlar.metadata.state.MirrorQueries;
import io.ashlar.metadata.volumes.SnapshotRecord;
import io.ashlar.metadata.volumes.VolumeRecord;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;

/** What the two sides of a mirror tell each other, and what follows from a pair of reports. */
public final class PeerReports {
    private PeerReports() {}

    public static PeerReport of(ControlState state, Mirror mirror) {
        Mirror.Settings settings = mirror.settings();
        return new PeerReport(
                state.clusterId(),
                mirror.role().label(),
                volumes(state, mirror.volumes()),
                mirror.points().stream().map(point -> point(state, mirror, point)).toList(),
                settings.rpoSeconds(),
                settings.bytesPerSecond(),
                settings.isPaused(),
                mirror.isRecovered(),
                !mirror.verification().mismatch().isEmpty(),
                mirror.problems().error(),
                mirror.pool(),
                extras(state, mirror));
    }

    private static PeerExtras extras(ControlState state, Mirror mirror) {
        MirrorExtras extras = mirror.extras();
        SortedMap<UUID, UUID> digests = new TreeMap<>();
        SortedMap<UUID, SortedMap<UUID, Long>> layers = new TreeMap<>();
        if (extras.hasSnapshots() && mirror.role().sends()) {
            mirror.volumes()
                    .forEach((id, key) -> digests.put(key, UserSnapshots.digest(state, id)));
            for (MirrorPoint point : mirror.points()) {
                SortedMap<UUID, Long> byKey = new TreeMap<>();
                point.layers().forEach((id, layer) -> byKey.put(mirror.volumes().get(id), layer));
                layers.put(point.id(), byKey);
            }
        }
        return new PeerExtras(
                !extras.attributes().isEmpty(),
                mirror.transfer().map(Mirror.Transfer::point).orElse(null),
                extras.isStalled(),
                MirrorQueries.backedUp(state, mirror).stream().map(mirror.volumes()::get).toList(),
                MirrorQueries.scheduled(state, mirror).stream().map(mirror.volumes()::get).toList(),
                MirrorGaps.forPeer(state, mirror),
                extras.hasSnapshots(),
                digests,
                layers);
    }

    /** Of the newest point. */
    public static List<PeerAttributes> attributes(Mirror mirror) {
        List<PeerAttributes> all = new ArrayList<>();
        for (var entry : mirror.extras().attributes().entrySet()) {
            MirrorAttributes each = entry.getValue();
            all.add(
                    new PeerAttributes(
                            Objects.requireNonNull(mirror.volumes().get(entry.getKey())),
                            each.name(),
                            each.labels(),
                            each.limits().iops(),
                            each.limits().bytesPerSecond(),
                            each.limits().burstSeconds()));
        }
        return all;
    }

    public static List<PeerVolume> volumes(ControlState state, Map<VolumeId, UUID> keys) {
        List<PeerVolume> all = new ArrayList<>();
        keys.forEach((id, key) -> {
            VolumeRecord volume = state.volume(id);
            all.add(
                    new PeerVolume(
                            key,
                            volume.name(),
                            volume.chunkBytes(),
                            volume.logicalBlockBytes(),
                            volume.key().isPresent()));
        });
        return all;
    }

    private static PeerPoint point(ControlState state, Mirror mirror, MirrorPoint point) {
        SortedMap<UUID, Long> sizes = new TreeMap<>();
        mirror.volumes()
                .forEach((id, key) -> {
                    SnapshotRecord snapshot = point.snapshotOf(state.volume(id));
                    if (snapshot != null) {
                        sizes.put(key, snapshot.bytes());
                    }
                });
        return new PeerPoint(point.id(), point.millis(), sizes, point.isAbandoned());
    }

    public static Role role(PeerReport report) {
        return Role.valueOf(report.role().toUpperCase(Locale.ROOT));
    }

    static Optional<PeerPoint> find(PeerReport report, UUID point) {
        return report.points().stream().filter(each -> each.id().equals(point)).findFirst();
    }

    /** Whether {@code other} has the newest point of {@code side}. */
    static boolean hasNewest(PeerReport other, PeerReport side) {
        return !side.points().isEmpty() && find(other, side.points().getLast().id()).isPresent();
    }

    static boolean haveSameNewest(PeerReport one, PeerReport other) {
        return hasNewest(other, one)
                && one.points().getLast().id().equals(other.points().getLast().id());
    }

    /** The source's newest point that the destination has too. */
    static Optional<PeerPoint> common(PeerReport source, PeerReport destination) {
        return source.points().reversed().stream()
                .filter(point -> find(destination, point.id()).isPresent())
                .findFirst();
    }

    /** Whether neither side can follow the other without discarding data. */
    public static boolean isSplit(PeerReport one, PeerReport other) {
        return (role(one).sends() || role(other).sends())
                && !mayFollow(one, other)
                && !mayFollow(other, one);
    }

    static boolean mayFollow(PeerReport side, PeerReport source) {
        return role(source).sends()
                && switch (role(side)) {
                    case SOURCE -> false;
                    case DEMOTED, RELEASED -> hasNewest(source, side);
                    case DESTINATION ->
                            !side.recovered()
                                    && (side.points().isEmpty()
                                            || side.points().getLast().abandoned()
                                            || hasNewest(source, side));
                };
    }
}
