package io.ashlar.metadata.backups;

import io.ashlar.metadata.hosts.MappingBook;
import io.ashlar.metadata.model.LabelSelector;
import io.ashlar.metadata.model.Limits;
import io.ashlar.metadata.model.Names;
import io.ashlar.metadata.projects.Projects;
import io.ashlar.metadata.volumes.VolumeRecord;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Which volumes a policy covers besides those that it names, and what has become of the named ones.
 *
 * @param labels each {@code KEY} or {@code KEY=VALUE}; a selected volume has all of them
 * @param project that a selected volume is in; empty for any
 * @param deletedNames of named volumes that no longer exist
 * @param formerNames that named volumes had before they were renamed
 */
public record BackupSelection(
        SortedSet<String> labels,
        String project,
        SortedSet<String> deletedNames,
        SortedSet<String> formerNames) {
    public static final BackupSelection NONE = of(List.of(), "");

    public BackupSelection {
        labels = Collections.unmodifiableSortedSet(new TreeSet<>(labels));
        deletedNames = Collections.unmodifiableSortedSet(new TreeSet<>(deletedNames));
        formerNames = Collections.unmodifiableSortedSet(new TreeSet<>(formerNames));
    }

    public static BackupSelection of(Collection<String> labels, String project) {
        return new BackupSelection(
                new TreeSet<>(labels), project, new TreeSet<>(), new TreeSet<>());
    }

    public BackupSelection withNames(SortedSet<String> deleted, SortedSet<String> former) {
        return new BackupSelection(labels, project, deleted, former);
    }

    /** Forgets these deleted and former names. */
    public BackupSelection withoutNames(Set<String> names) {
        SortedSet<String> deleted = new TreeSet<>(deletedNames);
        SortedSet<String> former = new TreeSet<>(formerNames);
        deleted.removeAll(names);
        former.removeAll(names);
        return withNames(deleted, former);
    }

    public boolean hasCriteria() {
        return !labels.isEmpty() || !project.isEmpty();
    }

    /** Never a volume in the trash, or the internal clone of a mapped snapshot. */
    public boolean selects(VolumeRecord volume) {
        return hasCriteria()
                && !volume.isTrashed()
                && volume.name().indexOf(MappingBook.VIEW_SEPARATOR) < 0
                && (project.isEmpty() || Projects.projectOf(volume.name()).equals(project))
                && selector().matches(volume.traits().labels());
    }

    public LabelSelector selector() {
        return new LabelSelector(labels);
    }

    /** Why it is invalid; null if it is valid. */
    @Nullable String problem() {
        String problem = selector().problem();
        if (problem != null) {
            return problem;
        }
        if (!project.isEmpty() && !Names.isName(project)) {
            return "project " + Names.quoted(project) + ": " + Names.NAME_RULE;
        }
        return areNames(deletedNames) && areNames(formerNames)
                ? null
                : "the former names of its volumes are invalid; name its volumes again";
    }

    private static boolean areNames(SortedSet<String> names) {
        return names.size() <= Limits.VOLUMES_PER_BACKUP_MAX
                && names.stream().allMatch(name -> name.length() <= 2 * Limits.NAME_MAX + 1);
    }
}
