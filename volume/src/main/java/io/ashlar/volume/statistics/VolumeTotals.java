package io.ashlar.volume.statistics;

/**
 * A volume's I/O totals over all nodes, as counted by its owners since their processes started.
 *
 * @param reads read commands
 * @param writes commands that carried data
 * @param idleNanos how long the volume was idle at its owners
 */
public record VolumeTotals(Work reads, Work writes, long idleNanos) {
    public static final VolumeTotals NONE = new VolumeTotals(Work.NONE, Work.NONE, 0);

    /**
     * The completed commands of one kind.
     *
     * @param bytes their total data
     * @param nanos their total latency
     * @param errors parts that failed because no replica was intact
     */
    public record Work(long commands, long bytes, long nanos, long errors) {
        static final Work NONE = new Work(0, 0, 0, 0);

        static Work of(IoSample.Done done, long errors) {
            return new Work(done.operations(), done.bytes(), done.nanos(), errors);
        }

        private Work plus(Work other) {
            return new Work(
                    commands + other.commands,
                    bytes + other.bytes,
                    nanos + other.nanos,
                    errors + other.errors);
        }
    }

    public VolumeTotals plus(VolumeTotals other) {
        return new VolumeTotals(
                reads.plus(other.reads), writes.plus(other.writes), idleNanos + other.idleNanos);
    }
}
