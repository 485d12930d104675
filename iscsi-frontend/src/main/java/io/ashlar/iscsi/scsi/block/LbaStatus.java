package io.ashlar.iscsi.scsi.block;

import io.ashlar.common.Sizes;
import io.ashlar.common.data.Payload;
import io.ashlar.iscsi.scsi.task.Cdb;
import io.ashlar.iscsi.scsi.task.ITNexus;
import io.ashlar.iscsi.scsi.task.LogicalUnit;
import io.ashlar.iscsi.scsi.task.Refusal;
import io.ashlar.iscsi.scsi.task.ScsiTask;
import io.ashlar.volume.IoRequest;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/**
 * GET LBA STATUS, SBC-3 section 5.5. The store keeps exactly the non-zero 4 KiB blocks (ADR 2), so
 * a block is mapped if and only if it is not all zeros. The range is therefore read, up to {@link
 * #SCANNED_BYTES_MAX} per command, and the host continues from the end of the answer.
 *
 * <p>A host that allows only one extent is about to read there, as QEMU does before most reads. It
 * gets a cheap answer: if the first block is mapped, the rest of the aligned MiB is reported as
 * "mapped or unknown".
 */
public final class LbaStatus {
    /** The most bytes that one command scans, which bounds its duration. */
    static final int SCANNED_BYTES_MAX = 32 * 1024 * 1024;

    /** Data read in one step, bytes; a multiple of the physical block. */
    private static final int STEP_BYTES = 1024 * 1024;

    /** The aligned range for which a mapped first block is taken as representative. */
    private static final int PROBE_BYTES = 1024 * 1024;

    /** The most extents per answer, whatever the allocation length. */
    private static final int EXTENTS_MAX = 1024;

    private static final int MAPPED = 0;
    private static final int DEALLOCATED = 1;
    private static final int HEADER_BYTES = 8;
    private static final int DESCRIPTOR_BYTES = 16;

    /** A byte range with one provisioning status. */
    private record Extent(long from, long to, int status) {}

    /** One command's scan. */
    private static final class Scan {
        final ITNexus nexus;
        final LogicalUnit unit;
        final ScsiTask task;

        /** The scan's start, and its latest end, in bytes. */
        final long from;

        final long to;

        final int extentsMax;
        final List<Extent> extents = new ArrayList<>();

        Scan(ITNexus nexus, LogicalUnit unit, ScsiTask task, long from, int extentsMax) {
            this.nexus = nexus;
            this.unit = unit;
            this.task = task;
            this.from = from;
            this.extentsMax = extentsMax;
            // end at a physical block boundary, so that no block is classified by a part of it
            long scanned = alignedDown(from) + SCANNED_BYTES_MAX;
            this.to = Math.min(scanned, unit.volume().bytes());
        }

        /** Reads one physical block, and continues only if it is zero. */
        void probe(long at) {
            long end = Math.min(unit.volume().bytes(), (at / PROBE_BYTES + 1) * PROBE_BYTES);
            int bytes = (int) Math.min(Sizes.BLOCK_BYTES, end - at);
            read(
                    at,
                    bytes,
                    first -> {
                        if (!first.isZero()) {
                            extents.add(new Extent(from, end, MAPPED));
                            answer();
                        } else if (add(at, first) && at + bytes < end) {
                            read(
                                    at + bytes,
                                    (int) (end - at - bytes),
                                    rest -> {
                                        add(at + bytes, rest);
                                        answer();
                                    });
                        } else {
                            answer();
                        }
                    });
        }

        private void read(long at, int bytes, Consumer<Payload> next) {
            nexus.submit(
                    task,
                    new IoRequest.Read(unit.volume().id(), at, bytes),
                    done -> next.accept(done.data()));
        }

        /** Continues the scan from a physical block boundary. */
        void step(long at) {
            if (at >= to) {
                answer();
                return;
            }
            int bytes = (int) Math.min(STEP_BYTES, to - at);
            read(
                    at,
                    bytes,
                    data -> {
                        if (add(at, data)) {
                            step(at + bytes);
                        } else {
                            answer();
                        }
                    });
        }

        /** Adds the data that was read. Returns false if the extent limit is reached. */
        private boolean add(long at, Payload data) {
            for (int i = 0; i < data.length(); i += Sizes.BLOCK_BYTES) {
                int bytes = Math.min(Sizes.BLOCK_BYTES, data.length() - i);
                int status = data.slice(i, bytes).isZero() ? DEALLOCATED : MAPPED;
                long begin = Math.max(at + i, from);
                long end = at + i + bytes;
                Extent last = extents.isEmpty() ? null : extents.getLast();
                if (last != null && last.status == status) {
                    extents.set(extents.size() - 1, new Extent(last.from, end, status));
                } else if (extents.size() == extentsMax) {
                    return false;
                } else {
                    extents.add(new Extent(begin, end, status));
                }
            }
            return true;
        }

        private void answer() {
            byte[] data = new byte[HEADER_BYTES + extents.size() * DESCRIPTOR_BYTES];
            Cdb.put32(data, 0, data.length - 4L);
            int at = HEADER_BYTES;
            for (Extent extent : extents) {
                Cdb.put64(data, at, extent.from / unit.blockBytes());
                Cdb.put32(data, at + 8, (extent.to - extent.from) / unit.blockBytes());
                data[at + 12] = (byte) extent.status;
                at += DESCRIPTOR_BYTES;
            }
            task.respond(data, Cdb.u32(task.cdb(), 10));
        }
    }

    private LbaStatus() {}

    public static void report(ITNexus nexus, LogicalUnit unit, ScsiTask task) throws Refusal {
        long lba = Cdb.i64(task.cdb(), 2);
        unit.checkRange(lba, 1);
        long capacity = (Cdb.u32(task.cdb(), 10) - HEADER_BYTES) / DESCRIPTOR_BYTES;
        int extentsMax = Math.clamp(capacity, 1, EXTENTS_MAX);
        long from = lba * unit.blockBytes();
        Scan scan = new Scan(nexus, unit, task, from, extentsMax);
        task.reserve(
                (int) Math.min(STEP_BYTES, scan.to - alignedDown(from)),
                () -> {
                    if (extentsMax == 1) {
                        scan.probe(alignedDown(from));
                    } else {
                        scan.step(alignedDown(from));
                    }
                });
    }

    private static long alignedDown(long bytes) {
        return bytes / Sizes.BLOCK_BYTES * Sizes.BLOCK_BYTES;
    }
}
