package io.ashlar.metadata.projects;

import io.ashlar.common.VolumeId;
import io.ashlar.metadata.model.QosLimits;
import io.ashlar.metadata.model.SortedMaps;
import java.util.Collections;
import java.util.SortedMap;
import java.util.SortedSet;
import org.jspecify.annotations.Nullable;

/**
 * Which settings on projects' objects are the project's own, and which an administrator's (ADR 36).
 * Empty before format version 3. A QoS limit, protection or fence that is not listed is an
 * administrator's; a schedule or job that is not listed is the project's.
 *
 * @param qosCeilings the administrator's limits, possibly none, of each volume whose project has
 *     set other ones
 * @param projectProtections the layers of the snapshots that a project has protected
 * @param projectFences the hosts that their project has fenced
 * @param adminSchedules the projects' schedules that an administrator has set
 * @param adminJobs the open jobs that an administrator has started, paused or resumed
 */
public record SettingOwners(
        SortedMap<VolumeId, QosLimits> qosCeilings,
        SortedMap<VolumeId, SortedSet<Long>> projectProtections,
        SortedSet<String> projectFences,
        SortedSet<String> adminSchedules,
        SortedSet<Long> adminJobs) {
    public static final SettingOwners EMPTY =
            new SettingOwners(
                    Collections.emptySortedMap(),
                    Collections.emptySortedMap(),
                    Collections.emptySortedSet(),
                    Collections.emptySortedSet(),
                    Collections.emptySortedSet());

    /** Null makes the volume's present limits the administrator's. */
    public SettingOwners withQosCeiling(VolumeId volume, @Nullable QosLimits ceiling) {
        return new SettingOwners(
                ceiling == null
                        ? SortedMaps.without(qosCeilings, volume)
                        : SortedMaps.with(qosCeilings, volume, ceiling),
                projectProtections,
                projectFences,
                adminSchedules,
                adminJobs);
    }

    public SortedSet<Long> projectProtectionsOf(VolumeId volume) {
        return projectProtections.getOrDefault(volume, Collections.emptySortedSet());
    }

    public SettingOwners withProjectProtection(VolumeId volume, long layer, boolean isProjects) {
        SortedSet<Long> layers =
                SortedMaps.withMember(projectProtectionsOf(volume), layer, isProjects);
        return new SettingOwners(
                qosCeilings,
                layers.isEmpty()
                        ? SortedMaps.without(projectProtections, volume)
                        : SortedMaps.with(projectProtections, volume, layers),
                projectFences,
                adminSchedules,
                adminJobs);
    }

    public SettingOwners withProjectFence(String host, boolean isProjects) {
        return new SettingOwners(
                qosCeilings,
                projectProtections,
                SortedMaps.withMember(projectFences, host, isProjects),
                adminSchedules,
                adminJobs);
    }

    public SettingOwners withAdminSchedule(String name, boolean isAdmins) {
        return new SettingOwners(
                qosCeilings,
                projectProtections,
                projectFences,
                SortedMaps.withMember(adminSchedules, name, isAdmins),
                adminJobs);
    }

    public SettingOwners withAdminJob(long job, boolean isAdmins) {
        return new SettingOwners(
                qosCeilings,
                projectProtections,
                projectFences,
                adminSchedules,
                SortedMaps.withMember(adminJobs, job, isAdmins));
    }
}
