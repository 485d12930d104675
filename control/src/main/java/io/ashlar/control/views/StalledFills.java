package io.ashlar.control.views;

import io.ashlar.api.Schemas;
import io.ashlar.control.checks.conditions.HealthCode;
import io.ashlar.control.checks.conditions.Subjects;
import io.ashlar.control.core.ProjectContext;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;

/** The restores and live imports whose source a node cannot read, from the nodes' reports. */
public final class StalledFills {
    /** A project's token may not see the names of repositories and servers. */
    private static final String PROJECT_NOTE =
            "the volume's source cannot be read; ask an administrator";

    private final Map<String, String> messagesBySubject = new HashMap<>();

    public StalledFills(Collection<Schemas.Local> answers) {
        answers.stream()
                .map(Schemas.Local::conditions)
                .filter(Objects::nonNull)
                .flatMap(List::stream)
                .filter(condition -> condition.code().equals(HealthCode.RESTORE_STALLED.name()))
                .forEach(each -> messagesBySubject.putIfAbsent(each.subject(), each.message()));
    }

    /** Whether the job copies a volume's data now, so that it could be stalled. */
    public static boolean mayStall(Schemas.Job job) {
        return job.kind().equals("FLATTEN") && job.state().equals("RUNNING");
    }

    /** Why the volume cannot be filled; empty if it can, or is complete. */
    Optional<String> problemOf(String volume) {
        return Optional.ofNullable(
                        messagesBySubject.get(Subjects.volume(ProjectContext.qualified(volume))))
                .map(message -> ProjectContext.project().isEmpty() ? message : PROJECT_NOTE);
    }

    /** The job, with the reason as its note if it is stalled. */
    public Schemas.Job noted(Schemas.Job job) {
        return Optional.ofNullable(mayStall(job) ? job.volume() : null)
                .flatMap(this::problemOf)
                .map(problem -> withNote(job, problem))
                .orElse(job);
    }

    private static Schemas.Job withNote(Schemas.Job job, String note) {
        return new Schemas.Job(
                job.id(),
                job.kind(),
                job.node(),
                job.volume(),
                job.deep(),
                job.pool(),
                job.state(),
                note,
                job.done(),
                job.total(),
                job.unit(),
                job.started(),
                job.startedBy(),
                job.ended(),
                job.endedBy());
    }
}
