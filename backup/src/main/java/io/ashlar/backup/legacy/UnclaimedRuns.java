package io.ashlar.backup.legacy;

import io.ashlar.backup.format.ObjectId;
import java.util.NavigableSet;
import java.util.Optional;

/** Release 0.4 wrote no claims, which name the second copy of a run's manifest. */
public final class UnclaimedRuns {
    private UnclaimedRuns() {}

    /**
     * The pending object that can be that copy. The pruning of that release leaves one pending
     * object up to the newest run, so it must be the oldest, and the only one of its run.
     */
    public static Optional<ObjectId> secondCopy(NavigableSet<ObjectId> pending, long run) {
        return !pending.isEmpty()
                        && pending.first().run() == run
                        && pending.stream().filter(id -> id.run() == run).count() == 1
                ? Optional.of(pending.first())
                : Optional.empty();
    }
}
