package io.ashlar.metadata.mirrors.rules;

import io.ashlar.common.VolumeId;
import io.ashlar.metadata.backups.BackupSelection;
import io.ashlar.metadata.mirrors.MirrorAttributes;
import io.ashlar.metadata.mirrors.MirrorExtras;
import io.ashlar.metadata.model.LabelSelector;
import io.ashlar.metadata.model.Limits;
import io.ashlar.metadata.model.Names;
import io.ashlar.metadata.model.Outcome.Reason;
import io.ashlar.metadata.projects.Projects;
import io.ashlar.metadata.state.ControlState;
import io.ashlar.metadata.volumes.VolumeRecord;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Gives the copies the names, labels and limits of a point. An attribute that this cluster cannot
 * apply never blocks the point's data.
 */
final class MirrorAttributeRules {
    private MirrorAttributeRules() {}

    /** The peer's values must be valid here. */
    static void check(MirrorEdit edit, VolumeId id, MirrorAttributes attributes) {
        edit.require(
                Projects.isWellFormed(attributes.name())
                        && attributes.limits().problem() == null
                        && areLabels(attributes.labels(), Limits.LABELS_PER_VOLUME_MAX),
                Reason.INVALID,
                "the peer's name, labels or limits of volume "
                        + edit.volume(id).name()
                        + " are not valid here; run the same release on both clusters");
    }

    static boolean areLabels(SortedMap<String, String> labels, int countMax) {
        return labels.size() <= countMax
                && labels.entrySet().stream()
                        .allMatch(each ->
                                Names.isName(each.getKey())
                                        && Names.isWord(each.getValue(), Limits.NAME_MAX));
    }

    /** Replaces the attributes of the previous point. */
    static void apply(MirrorEdit edit, SortedMap<VolumeId, MirrorAttributes> wanted) {
        MirrorExtras.Draft extras = edit.next.extras;
        wanted.forEach((id, attributes) ->
                applyLabelsAndLimits(edit, id, extras.attributes.get(id), attributes));
        extras.attributes.clear();
        extras.attributes.putAll(wanted);

        SortedMap<VolumeId, String> names = differingNames(edit, wanted);
        if (!rename(edit, names)) {
            // A quota, a schedule or a mapping refuses a move to another project.
            names.entrySet()
                    .removeIf(each ->
                            !Projects.projectOf(each.getValue())
                                    .equals(Projects.projectOf(edit.volume(each.getKey()).name())));
            rename(edit, names);
        }
        if (!wanted.isEmpty()) {
            extras.observed = extras.observed.withNamesOnPeer(differingNames(edit, wanted));
        }
    }

    /** Labels and limits that only this cluster has set stay. */
    private static void applyLabelsAndLimits(
            MirrorEdit edit,
            VolumeId id,
            @Nullable MirrorAttributes previous,
            MirrorAttributes wanted) {
        VolumeRecord volume = edit.volume(id);
        var labels = new TreeMap<>(volume.traits().labels());
        if (previous != null) {
            labels.keySet().removeAll(previous.labels().keySet());
        }
        labels.putAll(wanted.labels());
        if (labels.size() > Limits.LABELS_PER_VOLUME_MAX) {
            labels.keySet().retainAll(wanted.labels().keySet());
        }
        if (edit.state().versions().isFormat6()) {
            keepSelectingLabels(edit.state(), volume, labels);
        }
        if (!labels.equals(volume.traits().labels())) {
            edit.tryState(
                    edit.state().withVolume(volume.withTraits(volume.traits().withLabels(labels))));
        }
        boolean isLimited =
                !wanted.limits().isNone() || (previous != null && !previous.limits().isNone());
        if (isLimited && !wanted.limits().equals(edit.state().qos().of(id))) {
            // They count as an administrator's: the volume's project may only lower them.
            Projects projects = edit.state().projects();
            edit.tryState(
                    edit.state()
                            .withQos(edit.state().qos().with(id, wanted.limits()))
                            .withProjects(
                                    projects.with(projects.owners().withQosCeiling(id, null))));
        }
    }

    /**
     * Puts back the labels without which the copy would leave a backup policy or a schedule. That
     * needs a confirmation on this cluster, which the peer cannot give.
     */
    private static void keepSelectingLabels(
            ControlState state, VolumeRecord volume, TreeMap<String, String> labels) {
        List<LabelSelector> selections =
                Stream.concat(
                                state.backups().policies().values().stream()
                                        .filter(policy -> !policy.volumes().contains(volume.id()))
                                        .map(policy -> policy.settings().selection())
                                        .filter(selection -> selection.selects(volume))
                                        .map(BackupSelection::selector),
                                state.schedules().values().stream()
                                        .filter(schedule ->
                                                !schedule.names(volume.id())
                                                        && schedule.selects(volume))
                                        .map(schedule -> schedule.selection().selector()))
                        .toList();
        SortedSet<String> needed = new TreeSet<>();
        for (LabelSelector selection : selections) {
            for (String key : selection.unmatchedKeys(labels)) {
                labels.put(key, Objects.requireNonNull(volume.traits().labels().get(key)));
            }
            needed.addAll(selection.unmatchedKeys(Map.of()));
        }
        Iterator<String> keys = labels.descendingKeySet().iterator();
        while (labels.size() > Limits.LABELS_PER_VOLUME_MAX) {
            if (!needed.contains(keys.next())) {
                keys.remove();
            }
        }
    }

    private static SortedMap<VolumeId, String> differingNames(
            MirrorEdit edit, SortedMap<VolumeId, MirrorAttributes> wanted) {
        SortedMap<VolumeId, String> names = new TreeMap<>();
        wanted.forEach((id, attributes) -> {
            if (!attributes.name().equals(edit.volume(id).name())) {
                names.put(id, attributes.name());
            }
        });
        return names;
    }

    /**
     * Renames all at once, except to the names of unrelated volumes. A volume of the mirror that
     * holds a wanted name gets a substitute, so that no name of the source has another's data.
     *
     * @return false if a constraint refuses the result
     */
    private static boolean rename(MirrorEdit edit, SortedMap<VolumeId, String> wanted) {
        if (wanted.isEmpty()) {
            return true;
        }
        ControlState state = edit.state();
        MirrorExtras.Draft extras = edit.next.extras;
        Map<String, VolumeId> holders = new HashMap<>();
        state.volumes().values().stream()
                .filter(volume -> !volume.isTrashed())
                .forEach(volume -> holders.put(volume.name(), volume.id()));
        SortedMap<VolumeId, String> names = new TreeMap<>();
        SortedSet<VolumeId> evicted = new TreeSet<>();
        wanted.forEach((id, name) -> {
            VolumeId holder = holders.get(name);
            boolean isAvailable =
                    holder == null
                            || edit.next.volumes.containsKey(holder)
                            || extras.formerCopies.containsKey(holder);
            if (isAvailable && state.projects().admits(name) && !names.containsValue(name)) {
                names.put(id, name);
                if (holder != null) {
                    evicted.add(holder);
                }
            }
        });
        evicted.removeAll(names.keySet());
        for (VolumeId id : evicted) {
            names.put(
                    id,
                    MirrorAttributes.substitute(
                            edit.volume(id).name(),
                            name -> holders.containsKey(name) || names.containsValue(name)));
        }
        List<VolumeRecord> renamed =
                names.entrySet().stream()
                        .map(each -> edit.volume(each.getKey()).withName(each.getValue()))
                        .toList();
        if (!edit.tryState(state.withVolumes(renamed))) {
            return false;
        }
        extras.formerCopies.replaceAll(names::getOrDefault);
        return true;
    }
}
