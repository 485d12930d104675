package io.ashlar.metadata.projects;

import io.ashlar.common.VolumeId;
import io.ashlar.metadata.model.QosLimits;
import io.ashlar.metadata.model.SortedMaps;
import io.soabase.recordbuilder.core.RecordBuilder;
import java.util.Collections;
import java.util.SortedMap;
import java.util.SortedSet;
import org.jspecify.annotations.Nullable;

/**
 * Which settings on projects' objects are the project's own, and which an administrator's (ADR 36).
 * A QoS limit, protection or fence that is not listed is an administrator's; a schedule or job that
 * is not listed is the project's.
 *
 * @param qosCeilings the administrator's limits, possibly none, of each volume whose project has
 *     set other ones
 * @param projectProtections the layers of the snapshots that a project has protected
 * @param projectFences the hosts that their project has fenced
 * @param adminSchedules the projects' schedules that an administrator has set
 * @param adminJobs the open jobs that an administrator has started, paused or resumed
 */
@RecordBuilder
public record SettingOwners(
        SortedMap<VolumeId, QosLimits> qosCeilings,
        SortedMap<VolumeId, SortedSet<Long>> projectProtections,
        SortedSet<String> projectFences,
        SortedSet<String> adminSchedules,
        SortedSet<Long> adminJobs)
        implements SettingOwnersBuilder.With {
    public static final SettingOwners EMPTY =
            new SettingOwners(
                    Collections.emptySortedMap(),
                    Collections.emptySortedMap(),
                    Collections.emptySortedSet(),
                    Collections.emptySortedSet(),
                    Collections.emptySortedSet());

    /** Null makes the volume's present limits the administrator's. */
    public SettingOwners withQosCeiling(VolumeId volume, @Nullable QosLimits ceiling) {
        return withQosCeilings(
                ceiling == null
                        ? SortedMaps.without(qosCeilings, volume)
                        : SortedMaps.with(qosCeilings, volume, ceiling));
    }

    public SortedSet<Long> projectProtectionsOf(VolumeId volume) {
        return projectProtections.getOrDefault(volume, Collections.emptySortedSet());
    }

    public SettingOwners withProjectProtection(VolumeId volume, long layer, boolean isProjects) {
        SortedSet<Long> layers =
                SortedMaps.withMember(projectProtectionsOf(volume), layer, isProjects);
        return withProjectProtections(
                layers.isEmpty()
                        ? SortedMaps.without(projectProtections, volume)
                        : SortedMaps.with(projectProtections, volume, layers));
    }

    public SettingOwners withProjectFence(String host, boolean isProjects) {
        return withProjectFences(SortedMaps.withMember(projectFences, host, isProjects));
    }

    public SettingOwners withAdminSchedule(String name, boolean isAdmins) {
        return withAdminSchedules(SortedMaps.withMember(adminSchedules, name, isAdmins));
    }

    public SettingOwners withAdminJob(long job, boolean isAdmins) {
        return withAdminJobs(SortedMaps.withMember(adminJobs, job, isAdmins));
    }
}
