package io.ashlar.metadata.legacy.formats;

import io.ashlar.codegen.Variants;
import io.ashlar.codegen.Variants.Tag;
import io.ashlar.common.NodeId;
import io.ashlar.common.data.Wire;
import io.ashlar.common.data.WireFormatException;
import io.ashlar.metadata.cluster.ClusterSettings;
import io.ashlar.metadata.cluster.GroupSet;
import io.ashlar.metadata.jobs.JobBoard;
import io.ashlar.metadata.jobs.JobCommand.ChangeJob.Wish;
import io.ashlar.metadata.jobs.JobKind;
import io.ashlar.metadata.jobs.JobRecord;
import io.ashlar.metadata.jobs.JobRecord.State;
import io.ashlar.metadata.model.JobStamp;
import io.ashlar.metadata.model.Limits;
import io.netty.buffer.ByteBuf;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Jobs and settings, as parts of commands and of the control state. */
final class JobCodec {
    private static final int JOB_BYTES_MIN = 53;
    private static final int POOL_BITS_BYTES_MIN = 9;

    /** Above what commands allow, so that a bad value is rejected with a message. */
    private static final long AWAY_MILLIS_MAX = Long.MAX_VALUE / 1_000_000;

    private static final List<State> STATES =
            List.of(State.RUNNING, State.PAUSED, State.CANCELLED, State.DONE, State.FAILED);
    private static final List<Wish> WISHES = List.of(Wish.PAUSE, Wish.RESUME, Wish.CANCEL);

    private JobCodec() {}

    static void writeKind(ByteBuf out, JobKind kind) {
        JobKindVariants.write(out, kind);
    }

    @Variants(
            of = JobKind.class,
            name = "kind of job",
            values = {Fields.class},
            table = {
                @Tag(code = 1, type = JobKind.Drain.class),
                @Tag(code = 2, type = JobKind.Rebuild.class),
                @Tag(code = 3, type = JobKind.Rebalance.class),
                @Tag(code = 4, type = JobKind.Scrub.class),
                @Tag(code = 5, type = JobKind.Flatten.class),
                @Tag(code = 10, type = JobKind.MovePool.class)
            })
    static JobKind readKind(ByteBuf in) {
        return JobKindVariants.read(Wire.readByte(in), in);
    }

    static void writeStamp(ByteBuf out, JobStamp stamp) {
        Fields.writeNode(out, stamp.node());
        out.writeLong(stamp.millis()).writeBoolean(stamp.byOperator());
    }

    static JobStamp readStamp(ByteBuf in) {
        NodeId node = Fields.readNode(in);
        return new JobStamp(node, Wire.readLong(in), Wire.readBoolean(in));
    }

    static void writeState(ByteBuf out, State state) {
        Fields.writeCode(out, STATES, state);
    }

    static State readState(ByteBuf in) {
        return Fields.readCode(in, STATES, "state of a job");
    }

    static void writeWish(ByteBuf out, Wish wish) {
        Fields.writeCode(out, WISHES, wish);
    }

    static Wish readWish(ByteBuf in) {
        return Fields.readCode(in, WISHES, "wish of a job");
    }

    /** All but explicit ALUA, which older versions do not know. */
    static void writeSettings(ByteBuf out, ClusterSettings settings) {
        out.writeLong(settings.away().toMillis())
                .writeInt(settings.movesPerNodeMax())
                .writeBoolean(settings.rebalances())
                .writeLong(settings.copyBytesPerSecondMin())
                .writeLong(settings.copyBytesPerSecondMax());
    }

    static ClusterSettings readSettings(ByteBuf in) {
        long awayMillis = Wire.readLong(in);
        if (awayMillis < 0 || awayMillis > AWAY_MILLIS_MAX) {
            throw new WireFormatException("away for " + awayMillis + " ms");
        }
        return new ClusterSettings(
                Duration.ofMillis(awayMillis),
                Wire.readInt(in),
                Wire.readBoolean(in),
                Wire.readLong(in),
                Wire.readLong(in));
    }

    static void writeBoard(ByteBuf out, JobBoard jobs) {
        out.writeLong(jobs.nextId()).writeInt(jobs.all().size());
        jobs.all().values().forEach(job -> writeJob(out, job));
    }

    static JobBoard readBoard(ByteBuf in) {
        long nextId = Wire.readLong(in);
        TreeMap<Long, JobRecord> jobs = new TreeMap<>();

        for (int i = Fields.readStateCount(in, JOB_BYTES_MIN); i > 0; i--) {
            JobRecord job = readJob(in);
            if (job.id() < 1 || job.id() >= nextId || jobs.put(job.id(), job) != null) {
                throw new WireFormatException("job " + job.id() + ", next " + nextId);
            }
        }
        if (nextId < 1) {
            throw new WireFormatException("next job " + nextId);
        }
        return new JobBoard(nextId, jobs);
    }

    private static void writeJob(ByteBuf out, JobRecord job) {
        out.writeLong(job.id());
        writeKind(out, job.kind());
        writeState(out, job.state());
        Fields.writeText(out, job.note());
        out.writeLong(job.done()).writeLong(job.total()).writeInt(job.left().poolCount());
        job.left()
                .forEachPool((pool, bits) -> {
                    out.writeInt(pool).writeInt(bits.length).writeBytes(bits);
                });
        writeStamp(out, job.started());
        JobStamp ended = job.ended();
        if (ended != null) {
            writeStamp(out, ended);
        }
        out.writeLong(job.index());
    }

    private static JobRecord readJob(ByteBuf in) {
        long id = Wire.readLong(in);
        JobKind kind = readKind(in);
        State state = readState(in);
        String note = Fields.readText(in);
        long done = Wire.readLong(in);
        long total = Wire.readLong(in);
        List<Map.Entry<Integer, byte[]>> pools = new ArrayList<>();
        for (int i = Fields.readStateCount(in, POOL_BITS_BYTES_MIN); i > 0; i--) {
            int pool = Wire.readInt(in);
            byte[] bits = new byte[Wire.readCount(in, Limits.GROUPS_PER_POOL_MAX / 8, 1)];
            in.readBytes(bits);
            pools.add(Map.entry(pool, bits));
        }
        GroupSet left = GroupSet.ofPools(pools);
        if (left == null) {
            throw new WireFormatException("job " + id + " with groups that cannot be");
        }
        JobStamp started = readStamp(in);
        JobStamp ended = state.isOpen() ? null : readStamp(in);
        return new JobRecord(
                id, kind, state, note, done, total, left, started, ended, Wire.readLong(in));
    }
}
