package io.ashlar.cli.text;

import io.ashlar.api.Schemas;
import java.util.Locale;

/** Jobs in words. */
public final class JobText {
    private JobText() {}

    /** One line about a job, for the cluster's status. */
    public static String line(Schemas.Job job) {
        String state = job.state().toLowerCase(Locale.ROOT);
        String note = job.note() == null ? "" : "; " + job.note();
        return "%s: %s, %s, %s%s".formatted(job.id(), what(job), state, progress(job), note);
    }

    public static String what(Schemas.Job job) {
        String kind = job.kind().toLowerCase(Locale.ROOT);
        if (job.node() != null) {
            return kind + " of node " + job.node();
        }
        if (job.pool() != null) {
            return "move of volume " + job.volume() + " to pool " + job.pool();
        }
        if (job.kind().equals("FLATTEN")) {
            // Also the job of a restore or a live import.
            return "fill of volume " + job.volume() + " from its source";
        }
        if (job.deep() == null) {
            return job.volume() == null ? kind : kind + " of volume " + job.volume();
        }
        return (job.deep() ? "deep " : "light ")
                + kind
                + " of "
                + (job.volume() == null ? "all volumes" : "volume " + job.volume());
    }

    public static String progress(Schemas.Job job) {
        return job.done() + " of " + job.total() + " " + job.unit();
    }
}
