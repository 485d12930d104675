package io.ashlar.metadata.projects.rules;

import io.ashlar.metadata.locks.LockCommand;
import io.ashlar.metadata.model.Command;
import io.ashlar.metadata.model.Limits;
import io.ashlar.metadata.model.SortedMaps;
import io.ashlar.metadata.projects.ProjectAmounts;
import io.ashlar.metadata.projects.Projects;
import io.ashlar.metadata.rules.Rejection;
import io.ashlar.metadata.rules.StateChange;
import io.ashlar.metadata.rules.Step;
import io.ashlar.metadata.state.ControlState;
import io.ashlar.metadata.state.ProjectUsage;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/**
 * Refuses any command that raises a project's usage above a quota. A project that is above a
 * lowered quota can still do everything that does not raise that amount.
 *
 * <p>Deleting a volume frees its quota at once, although the trash still holds its data. So that
 * repeated creation and deletion cannot fill the cluster, the usage with the trash is limited to
 * twice the quota. Deleted ancestors do not count toward that limit: the control loop flattens
 * their clones instead, and a much higher limit applies while it has not.
 */
public class ProjectQuotas {
    private enum Resource {
        BYTES("bytes", ProjectAmounts::bytes),
        VOLUMES("volumes", ProjectAmounts::volumes),
        SNAPSHOTS("snapshots", ProjectAmounts::snapshots),
        SNAPSHOT_BYTES("bytes of snapshots", ProjectAmounts::snapshotBytes),
        HOSTS("hosts", ProjectAmounts::hosts);

        final String unit;

        @SuppressWarnings("ImmutableEnumChecker") // an accessor has no state
        final ToLongFunction<ProjectAmounts> amount;

        Resource(String unit, ToLongFunction<ProjectAmounts> amount) {
            this.unit = unit;
            this.amount = amount;
        }

        long of(ProjectAmounts amounts) {
            return amount.applyAsLong(amounts);
        }
    }

    public ProjectQuotas() {}

    public final void check(Step step, Command command, StateChange change) {
        ControlState before = change.before();
        ControlState after = change.after();
        if (after.projects().all().isEmpty()) {
            return;
        }
        SortedSet<String> hosts =
                SortedMaps.changedKeys(before.projects().hosts(), after.projects().hosts());
        SortedSet<String> names = new TreeSet<>();
        hosts.forEach(host -> names.add(after.projects().ofHost(host)));
        change.presentVolumes().forEach(volume -> names.add(volume.project()));
        for (String name : names) {
            Projects.Project project = after.projects().all().get(name);
            String excess =
                    project == null
                            ? null
                            : excess(
                                    quotasFor(step, command, name, project.quotas()),
                                    formerUsage(command, usage(before, name, !hosts.isEmpty())),
                                    usage(after, name, !hosts.isEmpty()));
            if (excess != null) {
                throw Rejection.quota("project " + name + " would have " + excess);
            }
        }
        checkCount("host groups", step.state().hostGroups(), after.hostGroups());
        checkCount("schedules", step.state().schedules(), after.schedules());
    }

    /**
     * A locking schedule may exceed the quotas by what it needs, so that no other snapshots stop
     * it.
     */
    protected ProjectAmounts quotasFor(
            Step step, Command command, String project, ProjectAmounts quotas) {
        if (command instanceof LockCommand.RunSchedule) {
            return quotas.plus(LockQuotas.needed(step.state(), project));
        }
        return Shares.protectsData(command)
                ? quotas.withSnapshots(ProjectAmounts.UNLIMITED, ProjectAmounts.UNLIMITED)
                : quotas;
    }

    /** A schedule's run always counts as growth, since it may keep a snapshot of a mirror. */
    private static ProjectUsage formerUsage(Command command, ProjectUsage usage) {
        return command instanceof LockCommand.RunSchedule
                ? new ProjectUsage(
                        usage.live().withSnapshots(0, 0), usage.trashed(), usage.ancestors())
                : usage;
    }

    protected ProjectUsage usageOfVolumes(ControlState state, String project) {
        return ProjectUsage.ofVolumes(state, project);
    }

    private ProjectUsage usage(ControlState state, String project, boolean countsHosts) {
        return usageOfVolumes(state, project)
                .withHosts(
                        countsHosts ? state.projects().hostCounts().getOrDefault(project, 0L) : 0);
    }

    private static @Nullable String excess(
            ProjectAmounts quotas, ProjectUsage before, ProjectUsage after) {
        for (Resource resource : Resource.values()) {
            long quota = resource.of(quotas);
            long live = resource.of(after.live());
            if (live > quota && live > resource.of(before.live())) {
                return live
                        + " "
                        + resource.unit
                        + ", and its quota is "
                        + quota
                        + (resource == Resource.BYTES
                                ? "; delete volumes or the snapshots from before a shrink, or have an administrator raise the quota"
                                : "; delete what is not needed, or have an administrator raise the quota");
            }
            long kept = resource.of(after.withoutAncestors());
            if (kept - quota > quota && kept > resource.of(before.withoutAncestors())) {
                return kept
                        + " "
                        + resource.unit
                        + " including deleted ones, which is more than twice its quota of "
                        + quota
                        + "; purge the trash, or delete the snapshots of deleted volumes";
            }
            long total = resource.of(after.total());
            if (total > resource.of(before.total())
                    && Math.ceilDiv(total, Limits.ANCESTOR_QUOTA_FACTOR) > quota) {
                return total
                        + " "
                        + resource.unit
                        + " including deleted ones that clones depend on, which is more than "
                        + Limits.ANCESTOR_QUOTA_FACTOR
                        + " times its quota of "
                        + quota
                        + "; wait for the flatten jobs or run 'ashlar volume flatten' on the clones, and delete the snapshots that they had before";
            }
        }
        return null;
    }

    private static <V> void checkCount(
            String kind, SortedMap<String, V> before, SortedMap<String, V> after) {
        for (String name : SortedMaps.changedKeys(before, after)) {
            String project = Projects.projectOf(name);
            if (!project.isEmpty()
                    && !before.containsKey(name)
                    && after.keySet().stream()
                                    .map(Projects::projectOf)
                                    .filter(project::equals)
                                    .count()
                            > Limits.GROUPS_AND_SCHEDULES_PER_PROJECT_MAX) {
                throw Rejection.quota(
                        "project "
                                + project
                                + " has "
                                + Limits.GROUPS_AND_SCHEDULES_PER_PROJECT_MAX
                                + " "
                                + kind
                                + " already; delete one");
            }
        }
    }
}
