package io.ashlar.metadata.backups.rules;

import io.ashlar.common.VolumeId;
import io.ashlar.metadata.backups.BackupBook;
import io.ashlar.metadata.backups.BackupPolicy;
import io.ashlar.metadata.backups.BackupSelection;
import io.ashlar.metadata.backups.ExternalBase;
import io.ashlar.metadata.model.Limits;
import io.ashlar.metadata.rules.StateChange;
import io.ashlar.metadata.state.ControlState;
import io.ashlar.metadata.volumes.VolumeRecord;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeSet;

/**
 * A policy remembers the names of its volumes that are deleted or renamed, and adds back a volume
 * that is restored under such a name.
 */
public final class BackupMembership {
    private BackupMembership() {}

    /**
     * Starts from the names in {@code before}, and so replaces what a nested command has recorded
     * under a project's local names.
     */
    public static ControlState tidied(ControlState before, ControlState after) {
        if (after.backups().policies().isEmpty()) {
            return after;
        }
        SortedMap<VolumeId, ExternalBase> newBases =
                after.backups().bases().tailMap(new VolumeId(before.nextVolumeId()));
        List<VolumeId> unnamed =
                after.volumeTable().changedSince(before.volumeTable()).stream()
                        .filter(id ->
                                StateChange.hasLostName(
                                        before.volumes().get(id), after.volumes().get(id)))
                        .toList();
        if (unnamed.isEmpty() && newBases.isEmpty()) {
            return after;
        }
        BackupBook book = after.backups();
        for (BackupPolicy policy : after.backups().policies().values()) {
            BackupPolicy former = before.backups().policies().get(policy.name());
            BackupPolicy next =
                    former == null
                            ? policy
                            : withChangedNames(former, policy, unnamed, before, after);
            for (var base : newBases.entrySet()) {
                VolumeRecord volume = after.volume(base.getKey());
                if (base.getValue() instanceof ExternalBase.OfBackup backup
                        && backup.volume().equals(volume.name())) {
                    next = withRestored(next, volume, backup, after);
                }
            }
            if (!next.equals(policy)) {
                book = book.withPolicy(next.name(), next);
            }
        }
        return book.equals(after.backups()) ? after : after.withBackups(book);
    }

    private static BackupPolicy withChangedNames(
            BackupPolicy former,
            BackupPolicy policy,
            List<VolumeId> unnamed,
            ControlState before,
            ControlState after) {
        List<String> deleted = new ArrayList<>();
        List<String> renamed = new ArrayList<>();
        for (VolumeId id : unnamed) {
            if (former.volumes().contains(id)) {
                VolumeRecord now = after.volumes().get(id);
                (now == null || now.isDeleted() ? deleted : renamed).add(before.volume(id).name());
            }
        }
        if (deleted.isEmpty() && renamed.isEmpty()) {
            return policy;
        }
        BackupSelection selection = former.settings().selection();
        return policy.with(
                policy.volumes(),
                selection.withNames(
                        plus(selection.deletedNames(), deleted),
                        plus(selection.formerNames(), renamed)));
    }

    private static BackupPolicy withRestored(
            BackupPolicy policy,
            VolumeRecord volume,
            ExternalBase.OfBackup backup,
            ControlState state) {
        String name = volume.name();
        if (policy.members(state).contains(volume)) {
            return policy;
        }
        BackupSelection selection = policy.settings().selection();
        SortedSet<VolumeId> named = new TreeSet<>(policy.volumes());
        SortedSet<String> deleted = new TreeSet<>(selection.deletedNames());
        boolean wasTrashed = named.removeIf(id -> state.volume(id).name().equals(name));
        boolean wasDeleted = deleted.remove(name);
        boolean isFromPolicy =
                !selection.hasCriteria() && backup.series().equals(policy.status().series());
        if (!wasTrashed
                && !wasDeleted
                && !isFromPolicy
                && !selection.formerNames().contains(name)) {
            return policy;
        }
        if (named.size() < Limits.VOLUMES_PER_BACKUP_MAX) {
            named.add(volume.id());
        } else {
            deleted = plus(deleted, List.of(name));
        }
        return policy.with(named, selection.withNames(deleted, selection.formerNames()));
    }

    /** A full set drops other names. */
    private static SortedSet<String> plus(SortedSet<String> names, List<String> added) {
        SortedSet<String> all = new TreeSet<>(added);
        for (String name : names) {
            if (all.size() < Limits.VOLUMES_PER_BACKUP_MAX) {
                all.add(name);
            }
        }
        return all;
    }
}
