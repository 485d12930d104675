package io.ashlar.control.volumes;

import io.ashlar.common.Naa;
import io.ashlar.common.VolumeId;
import io.ashlar.control.core.ControlAccess;
import io.ashlar.control.core.ProjectContext;
import io.ashlar.metadata.hosts.HostCommand;
import io.ashlar.metadata.hosts.MappingMode;
import io.ashlar.metadata.hosts.MappingTarget;
import io.ashlar.metadata.hosts.rules.HeldLuns;
import io.ashlar.metadata.hosts.rules.MappingRules;
import io.ashlar.metadata.machine.ControlStateMachine;
import io.ashlar.metadata.mirrors.Mirror;
import io.ashlar.metadata.model.Outcome;
import io.ashlar.metadata.model.QosLimits;
import io.ashlar.metadata.model.VolumePriority;
import io.ashlar.metadata.projects.Projects;
import io.ashlar.metadata.state.ControlState;
import io.ashlar.metadata.volumes.VolumeRecord;
import io.ashlar.metadata.volumes.VolumeTraits;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Says what a new or replaced volume lacks of its predecessor (docs/volume-settings.md). Each note
 * has the form "what is missing; remedy".
 */
public record CarryOver(ControlAccess control) {
    private static final int MAPPINGS_NAMED_MAX = 5;

    /** What protects and limits a volume. */
    private record Settings(
            QosLimits limits,
            VolumePriority priority,
            SortedSet<String> schedules,
            SortedSet<String> policies,
            Optional<String> mirror) {
        /** A volume in the trash has the settings that it would get back. */
        static Settings of(ControlState state, VolumeRecord volume) {
            VolumeId id = volume.id();
            VolumeRecord live = volume.withTraits(volume.traits().withTrashed(Optional.empty()));
            return new Settings(
                    state.qos().of(id),
                    state.qos().priorityOf(id),
                    names(state.schedules(), schedule -> schedule.volumes().contains(id)),
                    names(
                            state.backups().policies(),
                            policy ->
                                    policy.volumes().contains(id)
                                            || policy.settings().selection().selects(live)),
                    Optional.ofNullable(state.mirrors().byVolume().get(id)).map(Mirror::name));
        }

        /**
         * What is known of the volumes that had a name: one that still exists, and the schedules'
         * and policies' memory.
         */
        static Settings ofName(ControlState state, String name, Optional<VolumeRecord> existing) {
            Settings known =
                    existing.map(volume -> of(state, volume))
                            .orElse(
                                    new Settings(
                                            QosLimits.NONE,
                                            VolumePriority.DEFAULT,
                                            new TreeSet<>(),
                                            new TreeSet<>(),
                                            Optional.empty()));
            known.schedules.addAll(
                    names(state.schedules(), schedule -> schedule.formerNames().contains(name)));
            known.policies.addAll(
                    names(
                            state.backups().policies(),
                            policy ->
                                    policy.settings().selection().deletedNames().contains(name)
                                            || policy.settings()
                                                    .selection()
                                                    .formerNames()
                                                    .contains(name)));
            return known;
        }

        private static <T> SortedSet<String> names(
                SortedMap<String, T> all, Predicate<T> isWanted) {
            return all.entrySet().stream()
                    .filter(each -> isWanted.test(each.getValue()))
                    .map(Map.Entry::getKey)
                    .collect(Collectors.toCollection(TreeSet::new));
        }
    }

    /** Notes are absent from a response unless there are any. */
    public static @Nullable List<String> orNull(List<String> notes) {
        return notes.isEmpty() ? null : notes;
    }

    /** For a volume that has a former one's name. */
    public List<String> ofCreated(VolumeId id) {
        ControlState state = control.unfiltered();
        return find(state, id).map(volume -> ofSuccessor(state, volume)).orElse(List.of());
    }

    public List<String> ofClone(VolumeId sourceId, VolumeId id) {
        ControlState state = control.unfiltered();
        VolumeRecord source = state.volumes().get(sourceId);
        VolumeRecord clone = state.volumes().get(id);
        if (source == null || clone == null) {
            return List.of();
        }
        List<String> notes =
                lacking(state, Settings.of(state, source), "volume " + shown(source.name()), clone);
        noteLabels(notes, source, clone);
        notes.addAll(ofSuccessor(state, clone));
        return notes;
    }

    /**
     * @param original the volume's name in the backup
     */
    public List<String> ofRestored(String original, VolumeId id) {
        ControlState state = control.unfiltered();
        VolumeRecord volume = state.volumes().get(id);
        if (volume == null) {
            return List.of();
        }
        String name = volume.name();
        boolean isCopy = !name.equals(original);
        Optional<VolumeRecord> former =
                state.volumeNamed(original)
                        .filter(_ -> isCopy)
                        .or(() -> lastTrashed(state, original));
        List<String> notes =
                lacking(
                        state,
                        Settings.ofName(state, original, former),
                        (isCopy ? "volume " : "the former volume ") + original,
                        volume);
        if (former.isEmpty()) {
            notes.add(
                    "a backup has no QoS limits or priority; if volume %s had any, set them with 'ashlar volume qos %s' and 'ashlar volume priority %s'"
                            .formatted(original, name, name));
        } else if (former.get().pool() != volume.pool()) {
            notes.add(
                    "volume %s is in another pool than the original; move it with 'ashlar volume move-pool %s POOL' when it is complete"
                            .formatted(name, name));
        }
        if (isCopy) {
            former.ifPresent(source -> noteLabels(notes, source, volume));
            notes.addAll(lackingOfFormer(state, volume));
        }
        notes.add(newIdentity(volume));
        return notes;
    }

    /**
     * A policy may have selected it by its former project, and its new name may have been another
     * volume's.
     */
    public List<String> ofRenamed(ControlState before, VolumeId id) {
        ControlState state = control.unfiltered();
        VolumeRecord former = before.volumes().get(id);
        VolumeRecord volume = state.volumes().get(id);
        if (former == null || volume == null || former.name().equals(volume.name())) {
            return List.of();
        }
        List<String> notes =
                lacking(
                        state,
                        Settings.of(before, former),
                        "volume " + shown(former.name()),
                        volume);
        notes.addAll(ofSuccessor(state, volume));
        return notes;
    }

    /**
     * @param former the volume in the trash, as the caller saw it
     */
    public List<String> ofUndeleted(VolumeRecord former) {
        ControlState state = control.newest();
        VolumeRecord volume = state.volumes().get(former.id());
        if (volume == null) {
            return List.of();
        }
        VolumeTraits.Trashed trashed = former.traits().trashed().orElseThrow();
        SortedMap<MappingTarget, Integer> lost = new TreeMap<>();
        trashed.hosts().forEach((host, lun) -> lost.put(MappingTarget.host(host), lun));
        trashed.groups().forEach((group, lun) -> lost.put(MappingTarget.group(group), lun));
        if (trashed.anyHostLun() >= 0) {
            lost.put(MappingTarget.ANY_HOST, trashed.anyHostLun());
        }
        lost.keySet().removeAll(MappingRules.targetsOf(state, volume.id()));
        List<String> notes = new ArrayList<>();
        lost.entrySet().stream()
                .limit(MAPPINGS_NAMED_MAX)
                .forEach(each ->
                        notes.add(
                                "volume %s is not LUN %s of %s again, because %s; 'ashlar volume map %s' gives it another LUN"
                                        .formatted(
                                                volume.name(),
                                                each.getValue(),
                                                each.getKey(),
                                                obstacle(
                                                        state,
                                                        volume.id(),
                                                        each.getKey(),
                                                        each.getValue()),
                                                volume.name())));
        if (lost.size() > MAPPINGS_NAMED_MAX) {
            notes.add(
                    "%s more of its mappings are not restored; 'ashlar volume show %s' lists those that it has"
                            .formatted(lost.size() - MAPPINGS_NAMED_MAX, volume.name()));
        }
        notes.addAll(ofCreated(volume.id()));
        return notes;
    }

    /** Asks the state machine why it refuses the mapping. */
    private String obstacle(ControlState state, VolumeId volume, MappingTarget target, int lun) {
        var mapping = new HostCommand.MapWithMode(target, volume, lun, MappingMode.DEFAULT, false);
        if (ControlStateMachine.apply(state, state.index() + 1, mapping).outcome()
                instanceof Outcome.Rejected rejected) {
            return rejected.message().split("; ", 2)[0];
        }
        return HeldLuns.against(state, target, volume).get(lun)
                ? "a host may still have the device of another volume at that LUN"
                : "the LUN is in use";
    }

    private static Optional<VolumeRecord> find(ControlState state, VolumeId id) {
        return Optional.ofNullable(state.volumes().get(id));
    }

    private static Optional<VolumeRecord> lastTrashed(ControlState state, String name) {
        return state.volumes().values().stream()
                .filter(volume -> volume.isInTrash() && volume.name().equals(name))
                .max(
                        Comparator.comparingLong(
                                volume -> volume.traits().trashed().orElseThrow().millis()));
    }

    private static List<String> ofSuccessor(ControlState state, VolumeRecord volume) {
        List<String> notes = lackingOfFormer(state, volume);
        if (lastTrashed(state, volume.name()).isPresent()) {
            notes.add(newIdentity(volume));
        }
        return notes;
    }

    /** Hosts name a device by its volume's identity, which no other volume gets. */
    private static String newIdentity(VolumeRecord volume) {
        return "volume %s has a new WWID, %s, and NVMe UUID, %s, so device paths and libvirt XML of the original do not refer to it; update them, for example from 'ashlar volume show %1$s --xml'"
                .formatted(shown(volume.name()), Naa.wwid(volume.identity()), volume.identity());
    }

    private static List<String> lackingOfFormer(ControlState state, VolumeRecord volume) {
        String name = volume.name();
        return lacking(
                state,
                Settings.ofName(state, name, lastTrashed(state, name)),
                "the former volume " + shown(name),
                volume);
    }

    private static List<String> lacking(
            ControlState state, Settings former, String predecessor, VolumeRecord volume) {
        Settings now = Settings.of(state, volume);
        String name = shown(volume.name());
        List<String> notes = new ArrayList<>();
        BiConsumer<String, String> note =
                (what, remedy) ->
                        notes.add(
                                "unlike %s, volume %s %s; %s"
                                        .formatted(predecessor, name, what, remedy));
        if (now.limits.isNone() && !former.limits.isNone()) {
            note.accept("has no QoS limits", "set them with 'ashlar volume qos " + name + "'");
        }
        if (now.priority.equals(VolumePriority.DEFAULT) && !former.priority.equals(now.priority)) {
            note.accept(
                    "has the default priority",
                    "set it with 'ashlar volume priority " + name + "'");
        }
        former.schedules.stream()
                .filter(each -> !now.schedules.contains(each))
                .forEach(each ->
                        note.accept(
                                "gets no snapshots from schedule " + shown(each),
                                "add it with 'ashlar snapshot schedule set "
                                        + shown(each)
                                        + " --add "
                                        + name
                                        + "'"));
        List<String> policies =
                former.policies.stream().filter(each -> !now.policies.contains(each)).toList();
        if (ProjectContext.project().isEmpty()) {
            policies.forEach(each ->
                    note.accept(
                            "is not backed up by policy " + each,
                            "add it with 'ashlar backup policy set "
                                    + each
                                    + " --add "
                                    + name
                                    + "'"));
        } else if (!policies.isEmpty()) {
            note.accept("is left out of a backup policy", "ask an administrator to add it");
        }
        if (now.mirror.isEmpty()) {
            former.mirror.ifPresent(
                    each -> note.accept("is not in mirror " + each, "see 'ashlar mirror --help'"));
        }
        return notes;
    }

    private static void noteLabels(List<String> notes, VolumeRecord source, VolumeRecord copy) {
        if (copy.traits().labels().isEmpty() && !source.traits().labels().isEmpty()) {
            String name = shown(copy.name());
            notes.add(
                    "unlike volume %s, volume %s has no labels; set them with 'ashlar volume label %s'"
                            .formatted(shown(source.name()), name, name));
        }
    }

    /** A name as the caller knows it. */
    private static String shown(String name) {
        return ProjectContext.project().isEmpty() ? name : Projects.localName(name);
    }
}
