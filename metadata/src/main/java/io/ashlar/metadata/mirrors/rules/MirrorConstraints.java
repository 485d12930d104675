package io.ashlar.metadata.mirrors.rules;

import io.ashlar.common.VolumeId;
import io.ashlar.metadata.mirrors.Mirror;
import io.ashlar.metadata.mirrors.MirrorAttributes;
import io.ashlar.metadata.mirrors.MirrorPoint;
import io.ashlar.metadata.model.SortedMaps;
import io.ashlar.metadata.rules.Rejection;
import io.ashlar.metadata.rules.Step;
import io.ashlar.metadata.state.ControlState;
import io.ashlar.metadata.volumes.VolumeRecord;
import java.util.SortedSet;
import org.jspecify.annotations.Nullable;

/** Keeps other commands from breaking a mirror; see {@code Constraints}. */
public final class MirrorConstraints {
    private MirrorConstraints() {}

    @SuppressWarnings("ReferenceEquality") // an unchanged component is the same instance
    public static void check(Step step, ControlState after) {
        ControlState before = step.state();
        if (before.mirrors() != after.mirrors()) {
            return;
        }
        SortedSet<VolumeId> changed = after.volumeTable().changedSince(before.volumeTable());
        changed.addAll(
                SortedMaps.changedKeys(before.imports().running(), after.imports().running()));
        for (VolumeId id : changed) {
            Mirror mirror = before.mirrors().byVolume().get(id);
            VolumeRecord former = before.volumes().get(id);
            VolumeRecord now = after.volumes().get(id);
            boolean hasOtherImport =
                    before.imports().running().get(id) != after.imports().running().get(id);
            // A project's view lacks the volumes of other projects.
            if (mirror != null && former != null && (former != now || hasOtherImport)) {
                String problem = problem(mirror, former, now, hasOtherImport);
                if (problem != null) {
                    throw Rejection.inUse(
                            "volume " + former.name() + " is in mirror " + mirror.name() + problem);
                }
            }
        }
    }

    private static @Nullable String problem(
            Mirror mirror,
            VolumeRecord former,
            @Nullable VolumeRecord now,
            boolean hasOtherImport) {
        if (now == null || now.isTrashed() || now.bytes() < former.bytes()) {
            return "; take it out first with 'ashlar mirror set' on the source, or delete the mirror";
        }
        boolean isRewritten =
                hasOtherImport
                        || now.bytes() != former.bytes()
                        || now.layers().since() > former.layer();
        if (isRewritten && mirror.role() != Mirror.Role.SOURCE) {
            return ", of which this cluster is not the source; change it there, or clone it with 'ashlar mirror rehearse'";
        }
        MirrorAttributes mirrored = mirror.extras().attributes().get(now.id());
        if (mirrored != null
                && mirror.role() != Mirror.Role.SOURCE
                && !now.name().equals(former.name())
                && !now.name().equals(mirrored.name())) {
            return ", whose source sets its name; rename it there";
        }
        for (MirrorPoint point : mirror.points()) {
            if (point.layers().containsKey(now.id()) && point.snapshotOf(now) == null) {
                return ", which still needs this snapshot; wait until newer points have been transferred";
            }
        }
        return null;
    }
}
