package io.ashlar.metadata.jobs;

import io.ashlar.common.PgId;
import io.ashlar.metadata.cluster.GroupSet;
import io.ashlar.metadata.cluster.ScrubMark;
import io.ashlar.metadata.model.Eviction;
import io.ashlar.metadata.model.Limits;
import io.ashlar.metadata.model.SortedMaps;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * All jobs that are open, and the last that ended. Immutable.
 *
 * @param nextId the next job id
 * @param all by id
 * @param scrubs the progress of scheduled scrubs
 */
public record JobBoard(
        long nextId, SortedMap<Long, JobRecord> all, SortedMap<PgId, ScrubMark> scrubs) {
    public static final JobBoard EMPTY = new JobBoard(1, new TreeMap<>());

    public JobBoard {
        all = SortedMaps.copyOf(all);
        scrubs = SortedMaps.copyOf(scrubs);
    }

    /** Without scrub progress. */
    public JobBoard(long nextId, SortedMap<Long, JobRecord> all) {
        this(nextId, all, Collections.emptySortedMap());
    }

    public JobBoard withScrubs(SortedMap<PgId, ScrubMark> marks) {
        return new JobBoard(nextId, all, marks);
    }

    /** Those that run or are paused, the oldest first. */
    public Stream<JobRecord> open() {
        return all.values().stream().filter(JobRecord::isOpen);
    }

    /** The open job that conflicts with one of this kind. */
    public Optional<JobRecord> openLike(JobKind kind) {
        return open().filter(job -> job.kind().excludes(kind)).findFirst();
    }

    /** Counts the groups of a deleted pool as done, and forgets their scrubs. */
    public JobBoard withoutPool(int pool, long index) {
        TreeMap<PgId, ScrubMark> marks = new TreeMap<>(scrubs);
        marks.keySet().removeIf(group -> group.pool() == pool);
        JobBoard board = withScrubs(marks);
        for (JobRecord job : all.values()) {
            GroupSet left = job.left().withoutPool(pool);
            if (left != job.left()) {
                board =
                        board.with(
                                job.advanced(
                                        job.total() - left.size(),
                                        job.total(),
                                        job.note(),
                                        left,
                                        index));
            }
        }
        return board;
    }

    /** Adds or updates a job, dropping the oldest ended job if there are too many. */
    public JobBoard with(JobRecord job) {
        return with(job, _ -> "");
    }

    /** As above, but {@link Eviction} chooses among the ended jobs, by their projects. */
    public JobBoard with(JobRecord job, Function<JobRecord, String> project) {
        SortedMap<Long, JobRecord> jobs = SortedMaps.with(all, job.id(), job);
        List<JobRecord> ended = jobs.values().stream().filter(other -> !other.isOpen()).toList();
        if (ended.size() > Limits.JOBS_ENDED_MAX) {
            List<JobRecord> oldestFirst =
                    ended.stream()
                            .sorted(
                                    Comparator.comparingLong(JobRecord::index)
                                            .thenComparingLong(JobRecord::id))
                            .toList();
            int dropped = Eviction.choose(oldestFirst.stream().map(project).toList());
            jobs = SortedMaps.without(jobs, oldestFirst.get(dropped).id());
        }
        return new JobBoard(Math.max(nextId, job.id() + 1), jobs, scrubs);
    }

    public boolean hasOpen(Predicate<JobKind> kind) {
        return open().map(JobRecord::kind).anyMatch(kind);
    }
}
