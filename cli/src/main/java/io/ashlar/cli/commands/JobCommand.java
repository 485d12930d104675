package io.ashlar.cli.commands;

import io.ashlar.api.Api;
import io.ashlar.api.Schemas;
import io.ashlar.cli.client.Connection;
import io.ashlar.cli.text.Fields;
import io.ashlar.cli.text.JobText;
import io.ashlar.cli.text.Table;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code ashlar job}. */
@Command(
        name = "job",
        description = "List, show, pause, resume and cancel long-running jobs.",
        addMethodSubcommands = false)
public final class JobCommand {
    @Command(name = "list", description = "List open jobs and, with --all, recently ended ones.")
    void list(
            @Mixin Connection connection,
            @Option(names = "--all", description = "Include jobs that have ended.") boolean all) {
        connection.print(Api.listJobs(), jobs -> list(jobs, all));
    }

    private static String list(List<Schemas.Job> jobs, boolean all) {
        List<Schemas.Job> shown = jobs.stream().filter(job -> all || job.ended() == null).toList();
        int ended = jobs.size() - shown.size();
        return (shown.isEmpty() ? "no job is open\n" : table(shown))
                + (ended == 0
                        ? ""
                        : ended + " ended recently; 'ashlar job list --all' shows them\n");
    }

    @Command(name = "show", description = "Show one job.")
    void show(
            @Mixin Connection connection,
            @Parameters(paramLabel = "JOB", description = "Its id.") long job) {
        connection.print(Api.showJob(job), JobCommand::one);
    }

    @Command(name = "pause", description = "Pause a job; copies in progress complete.")
    void pause(
            @Mixin Connection connection,
            @Parameters(paramLabel = "JOB", description = "Its id.") long job) {
        connection.print(Api.pauseJob(job), JobCommand::one);
    }

    @Command(name = "resume", description = "Resume a paused job.")
    void resume(
            @Mixin Connection connection,
            @Parameters(paramLabel = "JOB", description = "Its id.") long job) {
        connection.print(Api.resumeJob(job), JobCommand::one);
    }

    @Command(
            name = "cancel",
            description = {
                "Cancel a job. Completed work is not undone; cancelling a drain makes its node"
                        + " active again."
            })
    void cancel(
            @Mixin Connection connection,
            @Parameters(paramLabel = "JOB", description = "Its id.") long job) {
        connection.print(Api.cancelJob(job), JobCommand::one);
    }

    /** Starts a job, and prints it. */
    public static void start(Connection connection, Schemas.StartJob request) {
        connection.print(
                Api.startJob(request),
                job ->
                        "job "
                                + job.id()
                                + " started: "
                                + JobText.what(job)
                                + "; 'ashlar job show "
                                + job.id()
                                + "' shows its progress\n");
    }

    static String table(List<Schemas.Job> jobs) {
        return Table.of(jobs)
                .column("JOB", Schemas.Job::id)
                .column("WHAT", JobText::what)
                .column("STATE", job -> job.state().toLowerCase(Locale.ROOT))
                .column("PROGRESS", JobText::progress)
                .column("STARTED", Schemas.Job::started)
                .column("ENDED", Schemas.Job::ended)
                .column("NOTE", job -> Objects.toString(job.note(), ""))
                .render();
    }

    private static String one(Schemas.Job job) {
        return new Fields(10)
                .add("job", job.id())
                .add("what", JobText.what(job))
                .add("state", job.state().toLowerCase(Locale.ROOT))
                .add("progress", JobText.progress(job))
                .add("started", job.started() + ", " + job.startedBy())
                .format("ended", "%s, %s", job.ended(), Objects.toString(job.endedBy(), "unknown"))
                .add("note", job.note())
                .toString();
    }
}
