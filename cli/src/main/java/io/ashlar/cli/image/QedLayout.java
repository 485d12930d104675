package io.ashlar.cli.image;

import java.io.IOException;

/** The L1 and L2 tables of a QED image (QEMU, docs/interop/qed_spec). */
final class QedLayout {
    private static final int CLUSTER_SIZE = 4;
    private static final int TABLE_SIZE = 8;
    private static final int HEADER_SIZE = 12;
    private static final int L1_TABLE_OFFSET = 40;
    private static final long UNALLOCATED = 0;
    private static final long ZERO_CLUSTER = 1;

    private QedLayout() {}

    static void check(ImageFile file, long diskBytes) throws IOException {
        long clusterBytes = file.unsignedInt(CLUSTER_SIZE);
        long entries = file.unsignedInt(TABLE_SIZE) * clusterBytes / Long.BYTES;
        file.use(0, file.unsignedInt(HEADER_SIZE) * clusterBytes);
        file.useTable(
                file.longAt(L1_TABLE_OFFSET),
                entries,
                Long.BYTES,
                (number, table) -> {
                    if (table == UNALLOCATED) {
                        return;
                    }
                    file.useTable(
                            table,
                            entries,
                            Long.BYTES,
                            (index, offset) -> {
                                if (offset != UNALLOCATED && offset != ZERO_CLUSTER) {
                                    long cluster = number * entries + index;
                                    file.useBlock(offset, cluster, clusterBytes, diskBytes);
                                }
                            });
                });
        file.checkNoLostBlock(0, clusterBytes);
    }
}
