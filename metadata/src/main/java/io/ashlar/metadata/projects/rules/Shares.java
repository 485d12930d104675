package io.ashlar.metadata.projects.rules;

import io.ashlar.metadata.backups.BackupCommand;
import io.ashlar.metadata.hosts.HostCommand;
import io.ashlar.metadata.jobs.JobCommand;
import io.ashlar.metadata.locks.LockCommand;
import io.ashlar.metadata.mirrors.MirrorCommand;
import io.ashlar.metadata.model.Command;
import io.ashlar.metadata.model.Limits;
import io.ashlar.metadata.model.Outcome.Reason;
import io.ashlar.metadata.projects.ProjectCommand;
import io.ashlar.metadata.rules.Result;
import io.ashlar.metadata.rules.Step;
import io.ashlar.metadata.state.ControlState;
import io.ashlar.metadata.volumes.VolumeCommand;
import java.util.Comparator;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Bounds the collections of the control state, and each project's share of them (ADR 36). Only a
 * command that makes a collection grow is refused, so a state that is beyond a bound stays usable.
 */
public final class Shares {
    private Shares() {}

    public static @Nullable Result refusal(Step step, Command command, ControlState after) {
        for (BoundedCollection collection : BoundedCollection.values()) {
            Result refusal =
                    isExempt(command, collection)
                            ? null
                            : refusal(step, collection, after, extra(command, collection));
            if (refusal != null) {
                return refusal;
            }
        }
        return null;
    }

    /**
     * Whether the command takes the snapshots of a backup or a mirror, which no project may block.
     */
    static boolean protectsData(Command command) {
        return command instanceof BackupCommand.BeginBackup
                || command instanceof MirrorCommand.ChangeMirror;
    }

    /** The cluster's limits on snapshots and copy points still apply, through their own rules. */
    private static boolean isExempt(Command command, BoundedCollection collection) {
        return switch (collection) {
            case SNAPSHOTS -> protectsData(command);
            case COPY_POINTS -> command instanceof JobCommand.FreezeForMove;
            case VOLUME_DETAILS -> protectsData(command) || isCompletion(command);
            default -> false;
        };
    }

    /**
     * By how much a command may exceed a share, so that other snapshots stop no locking schedule.
     */
    private static long extra(Command command, BoundedCollection collection) {
        return command instanceof LockCommand.RunSchedule
                        && collection == BoundedCollection.SNAPSHOTS
                ? Limits.LOCKING_SCHEDULES_RESERVE
                : 0;
    }

    /** These may add a few spans, and must be able to finish. */
    private static boolean isCompletion(Command command) {
        return switch (command) {
            case ProjectCommand.InProject c -> isCompletion(c.change());
            case HostCommand.KeepMappings c -> isCompletion(c.change());
            case VolumeCommand.CancelImport _,
                    JobCommand.FreezeForMove _,
                    VolumeCommand.JoinSpans _ ->
                    true;
            default -> false;
        };
    }

    public static @Nullable Result refusal(
            Step step, BoundedCollection collection, ControlState after) {
        return refusal(step, collection, after, 0);
    }

    private static @Nullable Result refusal(
            Step step, BoundedCollection collection, ControlState after, long extra) {
        if (!collection.mayHaveGrown(step.state(), after)) {
            return null;
        }
        Map<String, Long> amounts = collection.amounts(after);
        long total = total(amounts);
        long share = collection.max / Limits.PROJECT_SHARE_DIVISOR + extra;
        if (total <= share) {
            return null;
        }
        Map<String, Long> former = collection.amounts(step.state());
        if (total <= total(former)) {
            return null;
        }
        Optional<String> above =
                amounts.entrySet().stream()
                        .filter(each ->
                                !each.getKey().isEmpty()
                                        && each.getValue()
                                                > Math.max(
                                                        share,
                                                        former.getOrDefault(each.getKey(), 0L)))
                        .map(Map.Entry::getKey)
                        .min(Comparator.naturalOrder());
        if (above.isPresent()) {
            return step.rejected(
                    Reason.QUOTA,
                    "a project may have "
                            + share
                            + " "
                            + collection.noun
                            + ", and this would be more; "
                            + collection.remedy);
        }
        long together = collection.max - collection.max / Limits.ADMIN_RESERVE_DIVISOR + extra;
        if (ofProjects(amounts) > Math.max(together, ofProjects(former))) {
            return step.rejected(
                    Reason.QUOTA,
                    "all projects together may have "
                            + together
                            + " "
                            + collection.noun
                            + ", and this would be more; "
                            + collection.remedy);
        }
        return total > collection.max
                ? step.rejected(
                        Reason.INVALID,
                        "the cluster may have "
                                + collection.max
                                + " "
                                + collection.noun
                                + ", and this would be more; "
                                + collection.remedy)
                : null;
    }

    private static long total(Map<String, Long> amounts) {
        return amounts.values().stream().mapToLong(Long::longValue).sum();
    }

    private static long ofProjects(Map<String, Long> amounts) {
        return total(amounts) - amounts.getOrDefault("", 0L);
    }
}
