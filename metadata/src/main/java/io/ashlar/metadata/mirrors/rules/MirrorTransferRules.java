package io.ashlar.metadata.mirrors.rules;

import io.ashlar.common.VolumeId;
import io.ashlar.metadata.mirrors.Mirror;
import io.ashlar.metadata.mirrors.Mirror.Role;
import io.ashlar.metadata.mirrors.MirrorChange;
import io.ashlar.metadata.mirrors.MirrorExtras;
import io.ashlar.metadata.mirrors.MirrorIncoming;
import io.ashlar.metadata.mirrors.MirrorLimits;
import io.ashlar.metadata.mirrors.MirrorPoint;
import io.ashlar.metadata.model.Limits;
import io.ashlar.metadata.model.Outcome.Reason;
import io.ashlar.metadata.rules.Step;
import io.ashlar.metadata.volumes.SnapshotRecord;
import io.ashlar.metadata.volumes.rules.VolumeRules;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;

/** The rules by which a mirror's destination receives points (docs/dev/protocol.md, "Mirrors"). */
final class MirrorTransferRules {
    private MirrorTransferRules() {}

    static void addCopy(MirrorEdit edit, MirrorChange.AddCopy change) {
        edit.requireRole(Role.DESTINATION);
        edit.requireRoom(
                edit.next.volumes.size() < MirrorLimits.MEMBERS_MAX,
                Reason.INVALID,
                "it has too many copies of volumes that were replaced; delete it, and create it again");
        Step step = edit.step();
        edit.accept(step.apply(change.creation()));
        edit.add(new VolumeId(step.state().nextVolumeId()), change.key());
    }

    static void begin(MirrorEdit edit, MirrorChange.Begin change, MirrorIncoming incoming) {
        Set<VolumeId> volumes = change.sizes().keySet();
        edit.requireRole(Role.DESTINATION);
        edit.requireCurrent(
                !edit.before.isRecovered()
                        && edit.before.volumes().keySet().containsAll(volumes)
                        && volumes.containsAll(incoming.attributes().keySet())
                        && change.incremental().containsAll(incoming.bases().keySet())
                        && volumes.containsAll(incoming.bases().keySet())
                        && (incoming.snapshot().isEmpty() || volumes.size() == 1));
        edit.requireRoom(
                volumes.size() <= Limits.VOLUMES_PER_MIRROR_MAX,
                Reason.INVALID,
                "the peer's point has too many volumes; take some out there");
        for (var each : incoming.attributes().entrySet()) {
            MirrorAttributeRules.check(edit, each.getKey(), each.getValue());
        }
        edit.cancelTransfer();
        if (incoming.snapshot().isEmpty()) {
            deleteUnusedCopies(edit, volumes);
        }
        Optional<MirrorPoint> common = change.transfer().base().flatMap(edit.before::point);
        for (var each : change.sizes().entrySet()) {
            VolumeId id = each.getKey();
            long bytes = each.getValue();
            edit.require(VolumeRules.isSize(bytes), Reason.INVALID, VolumeRules.sizeProblem(bytes));
            SnapshotRecord base = null;
            if (change.incremental().contains(id)) {
                MirrorIncoming.Base other = incoming.bases().get(id);
                base =
                        other != null
                                ? edit.volume(id).layers().snapshots().get(other.layer())
                                : common.map(point -> point.snapshotOf(edit.volume(id)))
                                        .orElse(null);
                edit.requireCurrent(base != null && base.bytes() <= bytes);
            }
            edit.beginImport(id, change.transfer().stream(), bytes, base);
            if (incoming.snapshot().isPresent()) {
                MirrorSnapshotRules.check(edit, id, incoming.snapshot().get());
            }
        }
        edit.next.transfer = Optional.of(change.transfer());
        edit.next.extras.incoming = incoming;
    }

    /** Otherwise they would accumulate while no transfer finishes. */
    private static void deleteUnusedCopies(MirrorEdit edit, Set<VolumeId> needed) {
        Set<VolumeId> kept = new TreeSet<>(edit.next.volumes.keySet());
        kept.removeIf(id -> !needed.contains(id) && edit.hasNoData(id));
        edit.dropIncompleteCopies(kept);
    }

    private static Mirror.Transfer running(MirrorEdit edit, UUID stream) {
        Optional<Mirror.Transfer> transfer =
                edit.before.transfer().filter(each -> each.stream().equals(stream));
        edit.requireCurrent(transfer.isPresent());
        return transfer.orElseThrow();
    }

    static void progress(MirrorEdit edit, MirrorChange.Progress change) {
        Mirror.Transfer old = running(edit, change.stream());
        edit.next.transfer =
                Optional.of(
                        new Mirror.Transfer(
                                old.stream(),
                                old.point(),
                                old.millis(),
                                old.base(),
                                change.done()));
        edit.next.receivedBytes += change.bytes();
        edit.next.extras.isStalled &= change.done().equals(old.done());
    }

    static void stall(MirrorEdit edit, UUID stream) {
        running(edit, stream);
        edit.next.extras.isStalled = true;
    }

    static void finish(MirrorEdit edit, MirrorChange.Finish change) {
        Mirror.Transfer transfer = running(edit, change.stream());
        MirrorIncoming incoming = edit.before.extras().incoming();
        MirrorExtras.Draft extras = edit.next.extras;
        edit.next.receivedBytes += change.bytes();
        SortedSet<VolumeId> written = edit.endTransfer();
        if (incoming.snapshot().isPresent()) {
            edit.requireCurrent(written.size() == 1);
            MirrorSnapshotRules.receive(edit, written.first(), incoming.snapshot().get());
            return;
        }
        if (transfer.base().isEmpty()) {
            extras.inheritedMismatch = ""; // none of the former data is left
        }
        edit.returnToNewestPoint();
        extras.waiting.removeAll(written);
        Set<VolumeId> kept = new TreeSet<>(written);
        kept.addAll(extras.waiting);
        edit.dropCopies(kept);
        edit.retire(edit.next.points.size() + 1 - MirrorRules.POINTS_KEPT);
        edit.addPoint(transfer.point(), transfer.millis(), written, false);
        var attributes = new TreeMap<>(incoming.attributes());
        attributes.keySet().retainAll(written);
        MirrorAttributeRules.apply(edit, attributes);
    }
}
