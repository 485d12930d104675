package io.ashlar.volume.wire;

import io.ashlar.common.ProcessId;
import io.ashlar.common.data.Wire;
import io.netty.buffer.ByteBuf;
import java.util.ArrayList;
import java.util.List;

/**
 * An owner's fence state once it has drained and stopped admitting, with which its successor
 * validates its tickets by the same rules (docs/dev/protocol.md, "Moves"). All ticks are the
 * sender's.
 *
 * @param servedAt tickets up to this one predate the sender's serving
 * @param resetAt tickets up to this one predate the last reset
 * @param floorAt the newest mark of the hosts that are not listed
 * @param ages the current ages of issued ticks, oldest first
 * @param hosts each host's latest admissions or aborts, by ingress
 * @param dwellNanos the minimum time before the volume moves automatically again
 */
public record HandOver(
        long servedAt,
        long resetAt,
        long floorAt,
        List<Age> ages,
        List<HostMarks> hosts,
        long dwellNanos) {
    /** Maximum hosts per message. The rest are merged into the floor, which is stricter. */
    public static final int HOSTS_MAX = 2_048;

    /** Equal to the number of ticks that an owner tracks. */
    public static final int AGES_MAX = 128;

    private static final int AGE_BYTES = 16;
    private static final int HOST_BYTES_MIN = 28;

    public HandOver {
        ages = List.copyOf(ages);
        hosts = List.copyOf(hosts);
    }

    /**
     * When a tick was issued.
     *
     * @param nanos how long ago that was
     */
    public record Age(long tick, long nanos) {}

    /**
     * A host's newest mark, and its newest through any other ingress, which is all that the path
     * change rule needs.
     *
     * @param ingress the ingress of the newest mark
     */
    public record HostMarks(String host, ProcessId ingress, long newest, long newestOfOthers) {
        /** Returns the newest mark through any ingress other than the given one. */
        public long ofOthers(ProcessId other) {
            return ingress.equals(other) ? newestOfOthers : newest;
        }
    }

    void encode(ByteBuf out) {
        out.writeLong(servedAt).writeLong(resetAt).writeLong(floorAt).writeLong(dwellNanos);
        out.writeInt(ages.size());
        for (Age age : ages) {
            out.writeLong(age.tick).writeLong(age.nanos);
        }
        out.writeInt(hosts.size());
        for (HostMarks host : hosts) {
            Wire.writeString(out, host.host);
            Values.writeProcess(out, host.ingress);
            out.writeLong(host.newest).writeLong(host.newestOfOthers);
        }
    }

    static HandOver decode(ByteBuf in) {
        long servedAt = Wire.readLong(in);
        long resetAt = Wire.readLong(in);
        long floorAt = Wire.readLong(in);
        long dwellNanos = Wire.readLong(in);
        List<Age> ages = new ArrayList<>();
        for (int i = Wire.readCount(in, AGES_MAX, AGE_BYTES); i > 0; i--) {
            ages.add(new Age(Wire.readLong(in), Wire.readLong(in)));
        }
        List<HostMarks> hosts = new ArrayList<>();
        for (int i = Wire.readCount(in, HOSTS_MAX, HOST_BYTES_MIN); i > 0; i--) {
            hosts.add(
                    new HostMarks(
                            Wire.readString(in, ToOwner.HOST_BYTES_MAX),
                            Values.readProcess(in),
                            Wire.readLong(in),
                            Wire.readLong(in)));
        }
        return new HandOver(servedAt, resetAt, floorAt, ages, hosts, dwellNanos);
    }
}
