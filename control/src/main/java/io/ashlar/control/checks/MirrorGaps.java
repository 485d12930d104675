package io.ashlar.control.checks;

import io.ashlar.api.Schemas.Condition;
import io.ashlar.common.PrintableText;
import io.ashlar.common.VolumeId;
import io.ashlar.control.checks.conditions.HealthCode;
import io.ashlar.control.checks.conditions.Subjects;
import io.ashlar.metadata.mirrors.Mirror;
import io.ashlar.metadata.mirrors.MirrorObservations;
import io.ashlar.metadata.state.ControlState;
import io.ashlar.metadata.state.MirrorQueries;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/** Finds data that a working mirror does not protect, or that a failover has left unprotected. */
public final class MirrorGaps {
    private static final int NAMED_MAX = 3;

    private final ControlState state;
    private final Mirror mirror;
    private final MirrorObservations observed;
    private final String subject;
    private final String start;
    private final List<Condition> found = new ArrayList<>();

    private MirrorGaps(ControlState state, Mirror mirror) {
        this.state = state;
        this.mirror = mirror;
        observed = mirror.extras().observed();
        subject = "mirror/" + mirror.name();
        start = "mirror " + mirror.name() + ": ";
    }

    public static List<Condition> of(ControlState state, Mirror mirror) {
        var gaps = new MirrorGaps(state, mirror);
        gaps.checkNames();
        gaps.checkVolumes();
        gaps.checkSnapshotsAndPeer();
        gaps.checkPolicies();
        return gaps.found;
    }

    /** The warnings that the peer cannot derive from its own state; may be empty. */
    public static String forPeer(ControlState state, Mirror mirror) {
        var gaps = new MirrorGaps(state, mirror);
        List<String> texts = new ArrayList<>();
        if (mirror.role().sends() && !mirror.mismatch().isEmpty()) {
            texts.add("the data has failed a verification");
        }
        if (!gaps.waiting().isEmpty()) {
            texts.add("there are volumes that have no copy here: " + gaps.named(gaps.waiting()));
        }
        if (!gaps.observed.snapshotError().isEmpty()) {
            texts.add(gaps.observed.snapshotError());
        }
        return String.join("; ", texts);
    }

    /** Maps this cluster's volume names to the peer's, where they differ. */
    public static SortedMap<String, String> namesOnPeer(ControlState state, Mirror mirror) {
        SortedMap<String, String> names = new TreeMap<>();
        mirror.extras()
                .observed()
                .namesOnPeer()
                .forEach((id, name) -> names.put(state.volume(id).name(), name));
        names.entrySet().removeIf(each -> each.getKey().equals(each.getValue()));
        return names;
    }

    private void checkNames() {
        List<String> pairs =
                namesOnPeer(state, mirror).entrySet().stream()
                        .map(each -> each.getKey() + " is called " + each.getValue())
                        .toList();
        if (!pairs.isEmpty()) {
            found.add(
                    HealthCode.MIRROR_NAMES_DIFFER.about(
                            subject,
                            start
                                    + "on peer "
                                    + mirror.peer()
                                    + ", volume "
                                    + PrintableText.some(pairs, NAMED_MAX),
                            "on the destination, rename or delete other volumes that use the source's names, and check the projects' quotas"));
        }
    }

    /** Until the first point after a resync has arrived, the peer may turn out to have them. */
    private SortedSet<VolumeId> waiting() {
        return mirror.recoveryPoint().isPresent()
                ? mirror.extras().waiting()
                : Collections.emptySortedSet();
    }

    private void checkVolumes() {
        for (VolumeId id : waiting()) {
            found.add(
                    HealthCode.MIRROR_INCOMPLETE.about(
                            Subjects.volume(state.volume(id).name()),
                            start
                                    + state.nameOf(id)
                                    + " had no complete copy at the failover, so neither cluster serves it",
                            "fail back to mirror the volume again, or remove it from the mirror with 'ashlar mirror set' on this cluster"));
        }
        for (VolumeId id : MirrorQueries.unclaimedCopies(state, mirror)) {
            found.add(
                    HealthCode.MIRROR_INCOMPLETE.about(
                            Subjects.volume(state.volume(id).name()),
                            start
                                    + state.nameOf(id)
                                    + " is an outdated copy of a volume that was taken out, and has lost its mappings",
                            "delete it, or rename or map it to keep it"));
        }
    }

    private void checkSnapshotsAndPeer() {
        if (!observed.snapshotError().isEmpty()) {
            found.add(
                    HealthCode.MIRROR_INCOMPLETE.about(subject, start + observed.snapshotError()));
        } else if (!observed.peerWarning().isEmpty()) {
            found.add(
                    HealthCode.MIRROR_INCOMPLETE.about(
                            subject,
                            start + "on peer " + mirror.peer() + ", " + observed.peerWarning(),
                            "run 'ashlar health' there"));
        }
    }

    private void checkPolicies() {
        checkCovered(
                HealthCode.MIRROR_NO_BACKUP,
                "backup policy",
                MirrorQueries.backedUp(state, mirror),
                observed.backedUpOnPeer());
        checkCovered(
                HealthCode.SCHEDULE_SKIPS_VOLUME,
                "snapshot schedule",
                MirrorQueries.scheduled(state, mirror),
                observed.scheduledOnPeer());
    }

    /** Only the source's policies and schedules run, so it needs one wherever its peer has one. */
    private void checkCovered(
            HealthCode code, String kind, Set<VolumeId> here, Set<VolumeId> onPeer) {
        boolean isSource = mirror.role() == Mirror.Role.SOURCE;
        Set<VolumeId> lost = new TreeSet<>(isSource ? onPeer : here);
        lost.removeAll(isSource ? here : onPeer);
        lost.removeAll(mirror.extras().waiting());
        if (!lost.isEmpty()) {
            String peer = "peer " + mirror.peer();
            String source = isSource ? "this cluster" : peer;
            String standby = isSource ? peer : "this cluster";
            found.add(
                    code.about(
                            subject,
                            "%sthe %s of %s skips %s, and %s, the source, reports none for them"
                                    .formatted(start, kind, standby, named(lost), source),
                            "add them to a %s on %s, or take them out of the one on %s"
                                    .formatted(kind, source, standby)));
        }
    }

    private String named(Set<VolumeId> volumes) {
        List<String> names = volumes.stream().map(id -> state.volume(id).name()).toList();
        return PrintableText.some(names, NAMED_MAX);
    }
}
