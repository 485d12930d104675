package io.ashlar.control.backups;

import io.ashlar.backup.Backup;
import io.ashlar.backup.Committed;
import io.ashlar.backup.Inventory;
import io.ashlar.backup.Repository;
import io.ashlar.backup.Series;
import io.ashlar.backup.Verifier;
import io.ashlar.backup.format.Manifest;
import io.ashlar.backup.format.ObjectId;
import io.ashlar.common.time.WallClock;
import io.ashlar.metadata.backups.BackupStatus;
import io.ashlar.metadata.backups.BackupTask;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.SortedSet;
import java.util.UUID;
import java.util.function.BooleanSupplier;
import java.util.function.LongConsumer;
import java.util.function.UnaryOperator;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One attempt to verify a policy's series, and then its former series in the order of their ids.
 * The cursor is the id of a pack, or {@code SERIES/PACK} in a former series.
 */
record PolicyVerification(
        Assignment assignment,
        Repository repository,
        LongConsumer pacer,
        BooleanSupplier isReportDue,
        WallClock clock,
        BackupStatus.Verification begun) {
    private static final Logger LOG = LoggerFactory.getLogger(PolicyVerification.class);
    private static final Duration LISTING_PATIENCE = Duration.ofMinutes(5);

    void run(Series series, Manifest newest) {
        boolean isInFormerSeries = begun.cursor().contains("/");
        Verifier verifier =
                isInFormerSeries ? new Verifier(series) : verifyPacks(series, newest, "");
        Inventory after = verifier.finish(newest);
        assignment.update(next -> {
            Findings.record(next, after);
            next.isRequested(next.isRequested() || after.needsRepair());
        });
        for (UUID id : repository.catalog().related(series.id(), newest, LISTING_PATIENCE)) {
            String prefix = Backup.id(id) + "/";
            if (!isInFormerSeries
                    || begun.cursor().startsWith(prefix)
                    || begun.cursor().compareTo(prefix) < 0) {
                verifyFormer(repository.series(id), prefix);
            }
        }
        SortedSet<String> stillLost =
                Findings.stillLost(repository, assignment.policy().status().ledger().lostBackups());
        assignment.update(next -> {
            PolicyStatuses.endTask(next);
            PolicyStatuses.changeLost(next, lost -> lost.retainAll(stillLost));
            next.verification(new BackupStatus.Verification(false, "", clock.millis()));
        });
    }

    /** Reports only damage that is not marked yet, so that an operator can accept a loss. */
    private void verifyFormer(Series series, String prefix) {
        Optional<Committed> before = series.history().newest();
        if (before.isEmpty()) {
            return;
        }
        Verifier verifier = verifyPacks(series, before.get().manifest(), prefix);
        // A copy of this cluster may have continued and pruned the series meanwhile.
        Manifest newest = series.history().newest().orElse(before.get()).manifest();
        SortedSet<Long> found = Inventory.of(series, newest).unmarkedDamagedRuns();
        if (!found.isEmpty()) {
            List<String> ids = found.stream().map(run -> Backup.id(series.id(), run)).toList();
            assignment.update(next -> PolicyStatuses.changeLost(next, lost -> lost.addAll(ids)));
        }
        verifier.finish(newest);
    }

    private Verifier verifyPacks(Series series, Manifest newest, String prefix) {
        Verifier verifier = new Verifier(series);
        Inventory inventory = Inventory.of(series, newest);
        long total = inventory.bytes();
        Optional<ObjectId> cursor =
                begun.cursor().startsWith(prefix)
                        ? ObjectId.parse(begun.cursor().substring(prefix.length()))
                        : Optional.empty();
        long done = 0;
        for (var pack : inventory.packs().entrySet()) {
            done += pack.getValue();
            if (cursor.isPresent() && pack.getKey().compareTo(cursor.get()) <= 0) {
                continue;
            }
            assignment.policy();
            pacer.accept(pack.getValue());
            if (!verifier.verify(pack.getKey(), pack.getValue())) {
                LOG.warn(
                        "pack {}{} of backup policy {} is damaged",
                        prefix,
                        pack.getKey(),
                        assignment.name());
            }
            if (isReportDue.getAsBoolean()) {
                long position = done;
                UnaryOperator<BackupTask> advance =
                        task -> task.advanced(position, total).withoutFailures();
                var reached =
                        new BackupStatus.Verification(
                                true, prefix + pack.getKey(), begun.doneMillis());
                assignment.update(
                        next -> next.task(next.task().map(advance)).verification(reached));
            }
        }
        return verifier;
    }
}
