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
import io.ashlar.metadata.rules.Rejection;
import io.ashlar.metadata.rules.Step;
import io.ashlar.metadata.state.ControlState;
import io.ashlar.metadata.volumes.VolumeCommand;
import java.util.Comparator;
import java.util.Map;
import java.util.Optional;

/**
 * Bounds the collections of the control state, and each project's share of them (ADR 36). Only a
 * command that makes a collection grow is refused, so a state that is beyond a bound stays usable.
 */
public final class Shares {
    private Shares() {}

    public static void check(Step step, Command command, ControlState after) {
        for (BoundedCollection collection : BoundedCollection.values()) {
            if (!isExempt(command, collection)) {
                check(step, collection, after, extra(command, collection));
            }
        }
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

    public static boolean hasRoom(Step step, BoundedCollection collection, ControlState after) {
        try {
            check(step, collection, after, 0);
            return true;
        } catch (Rejection _) {
            return false;
        }
    }

    private static Rejection excess(
            Reason reason, String owner, long max, BoundedCollection collection) {
        return new Rejection(
                reason,
                owner
                        + " may have "
                        + max
                        + " "
                        + collection.noun
                        + ", and this would be more; "
                        + collection.remedy);
    }

    private static void check(
            Step step, BoundedCollection collection, ControlState after, long extra) {
        if (!collection.mayHaveGrown(step.state(), after)) {
            return;
        }
        Map<String, Long> amounts = collection.amounts(after);
        long total = total(amounts);
        long share = collection.max / Limits.PROJECT_SHARE_DIVISOR + extra;
        if (total <= share) {
            return;
        }
        Map<String, Long> former = collection.amounts(step.state());
        if (total <= total(former)) {
            return;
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
            throw excess(Reason.QUOTA, "a project", share, collection);
        }
        long together = collection.max - collection.max / Limits.ADMIN_RESERVE_DIVISOR + extra;
        if (ofProjects(amounts) > Math.max(together, ofProjects(former))) {
            throw excess(Reason.QUOTA, "all projects together", together, collection);
        }
        if (total > collection.max) {
            throw excess(Reason.INVALID, "the cluster", collection.max, collection);
        }
    }

    private static long total(Map<String, Long> amounts) {
        return amounts.values().stream().mapToLong(Long::longValue).sum();
    }

    private static long ofProjects(Map<String, Long> amounts) {
        return total(amounts) - amounts.getOrDefault("", 0L);
    }
}
