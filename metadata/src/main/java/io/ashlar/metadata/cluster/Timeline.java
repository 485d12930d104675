package io.ashlar.metadata.cluster;

import java.util.List;

/**
 * Identifies the committed commands of the Raft log up to an index (docs/dev/protocol.md, "Diverged
 * histories"). Raft's terms and indexes cannot: a voter that was restored from an earlier image
 * lets another leader reuse them.
 *
 * @param segments the newest ones, oldest first
 * @param index of the last command
 */
public record Timeline(List<Segment> segments, long index) {
    public static final int SEGMENTS_MAX = 512;
    public static final Timeline NONE = new Timeline(List.of(), 0);

    /**
     * The commands of one Raft term.
     *
     * @param term {@link #RECOVERY} for the state that a recovery has derived
     * @param start the index of the first
     * @param id a hash of the first, and of the segments before
     */
    public record Segment(long term, long start, long id) {
        public static final long RECOVERY = 0;
    }

    public Timeline {
        segments = List.copyOf(segments);
    }

    /**
     * Whether both have committed commands, at an index that both describe, and these differ. What
     * follows a recovery does not count, since generations have their own rules.
     */
    public boolean divergesFrom(Timeline other) {
        if (segments.isEmpty() || other.segments.isEmpty()) {
            return lacksStartOf(other) || other.lacksStartOf(this);
        }
        long from = Math.max(segments.getFirst().start, other.segments.getFirst().start);
        if (from > Math.min(index, other.index)) {
            return false;
        }
        int own = positionOf(from);
        int theirs = other.positionOf(from);
        if (!segments.get(own).equals(other.segments.get(theirs))) {
            return true;
        }
        while (own + 1 < segments.size()
                && theirs + 1 < other.segments.size()
                && segments.get(own + 1).equals(other.segments.get(theirs + 1))) {
            own++;
            theirs++;
        }
        return continuesBeside(own, other, theirs) || other.continuesBeside(theirs, this, own);
    }

    /** The same with no further term. Any later one diverges from it, even after trimming. */
    public Timeline ended() {
        return new Timeline(segments, Long.MAX_VALUE);
    }

    /** Whether this has not begun at an index where the other had. */
    private boolean lacksStartOf(Timeline other) {
        return !other.segments.isEmpty() && other.segments.getFirst().start <= index;
    }

    private int positionOf(long at) {
        int position = segments.size() - 1;
        while (segments.get(position).start > at) {
            position--;
        }
        return position;
    }

    /** Whether a term follows the last common segment here, and something else in the other. */
    private boolean continuesBeside(int own, Timeline other, int theirs) {
        return hasTermAfter(own)
                && (other.hasTermAfter(theirs) || segments.get(own + 1).start <= other.end(theirs));
    }

    private boolean hasTermAfter(int position) {
        return position + 1 < segments.size()
                && segments.get(position + 1).term != Segment.RECOVERY;
    }

    private long end(int position) {
        return position + 1 < segments.size() ? segments.get(position + 1).start - 1 : index;
    }
}
