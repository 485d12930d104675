package io.ashlar.metadata.access;

import java.util.ArrayList;
import java.util.List;

/**
 * A request with an idempotency key that has made a change.
 *
 * @param index log index of its first change
 * @param digest see {@link AdminRequest}
 * @param values the results of its commands, in order
 * @param status its HTTP status; 0 until that is known
 * @param answer the response body; empty if there was none, or if it is too long to keep
 * @param project of its token; empty for none
 */
public record DoneRequest(
        long index, long digest, List<Long> values, int status, String answer, String project) {
    public DoneRequest {
        values = List.copyOf(values);
    }

    /** Of no project. */
    public DoneRequest(long index, long digest, List<Long> values, int status, String answer) {
        this(index, digest, values, status, answer, "");
    }

    public DoneRequest withProject(String name) {
        return new DoneRequest(index, digest, values, status, answer, name);
    }

    public DoneRequest withValue(long value) {
        List<Long> more = new ArrayList<>(values);
        more.add(value);
        return new DoneRequest(index, digest, more, status, answer, project);
    }

    public DoneRequest answered(int newStatus, String newAnswer) {
        return new DoneRequest(index, digest, values, newStatus, newAnswer, project);
    }
}
