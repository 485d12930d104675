package io.ashlar.nvme.transport.verbs;

import static java.lang.foreign.ValueLayout.JAVA_INT;

import io.ashlar.nvme.rdma.Region;
import java.io.IOException;
import java.lang.foreign.MemorySegment;

/**
 * A protection domain on an RDMA device.
 *
 * @param context its {@code ibv_context}
 * @param domain the {@code ibv_pd}
 * @param readDepthMax RDMA READs that one queue pair can have in flight
 */
record RdmaDevice(
        Verbs verbs, long context, long domain, int readDepthMax, RemoteInvalidation invalidation) {
    // struct ibv_device_attr
    private static final int ATTRIBUTES_BYTES = 232;
    private static final int VENDOR_ID = 96;
    private static final int DEVICE_CAP_FLAGS = 116;
    private static final int MAX_QP_INIT_RD_ATOM = 156;

    private static final int CONTEXT_NUM_COMP_VECTORS = 272;
    private static final int DEVICE_TRANSPORT_TYPE = 20;
    private static final int IBV_TRANSPORT_IWARP = 1;
    private static final int MR_LKEY = 36;
    private static final int IBV_ACCESS_LOCAL_WRITE = 1;

    static RdmaDevice open(Verbs verbs, long context, NativeObjects owner) throws IOException {
        if (Verbs.intAt(Verbs.pointerAt(context) + DEVICE_TRANSPORT_TYPE) == IBV_TRANSPORT_IWARP) {
            // Its READs need remote write access, which would expose the shared pool to every host.
            throw new IOException("iWARP is not supported; use RoCE, InfiniBand or NVMe/TCP");
        }
        MemorySegment attributes = owner.allocate(ATTRIBUTES_BYTES);
        verbs.check("ibv_query_device", context, attributes.address());
        return new RdmaDevice(
                verbs,
                context,
                owner.own(verbs.create("ibv_alloc_pd", context), "ibv_dealloc_pd"),
                attributes.get(JAVA_INT, MAX_QP_INIT_RD_ATOM),
                new RemoteInvalidation(
                        attributes.get(JAVA_INT, VENDOR_ID),
                        attributes.get(JAVA_INT, DEVICE_CAP_FLAGS)));
    }

    int completionVectors() {
        return Math.max(1, Verbs.intAt(context + CONTEXT_NUM_COMP_VECTORS));
    }

    /** Allocates and pins memory, to which hosts have no access. */
    Region register(long bytes, NativeObjects owner) throws IOException {
        MemorySegment memory = owner.allocate(bytes);
        try {
            long region =
                    verbs.create(
                            "ibv_reg_mr", domain, memory.address(), bytes, IBV_ACCESS_LOCAL_WRITE);
            return new Region(memory, Verbs.intAt(owner.own(region, "ibv_dereg_mr") + MR_LKEY));
        } catch (IOException e) {
            throw new IOException(
                    e.getMessage()
                            + "; raise the limit of locked memory (LimitMEMLOCK, or ulimit -l)",
                    e);
        }
    }
}
