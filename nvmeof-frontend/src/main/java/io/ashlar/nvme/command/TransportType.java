package io.ashlar.nvme.command;

/** An NVMe over Fabrics transport. */
public enum TransportType {
    TCP,
    RDMA;

    /** Whether this transport can transfer the data that a command's descriptor names. */
    public boolean canTransfer(SubmissionEntry entry) {
        return this == TCP ? entry.sglType() == SubmissionEntry.SGL_TRANSPORT : entry.isKeyed();
    }
}
