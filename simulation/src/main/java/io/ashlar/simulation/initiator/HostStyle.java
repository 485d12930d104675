package io.ashlar.simulation.initiator;

/** How a host behaves when a command takes too long. */
public enum HostStyle {
    /**
     * As dm-multipath over iSCSI: abort, then a LUN reset, then the session is dropped and
     * reconnected; bytes stay in the send buffer of an abandoned path, and pings are answered.
     */
    MULTIPATH(0.01, true, true),
    /**
     * Like {@link #MULTIPATH}, through the production iSCSI sessions: logins, command window, data
     * by R2T, task management, unit attentions, logouts.
     */
    ISCSI(0.01, true, true),
    /**
     * Over NVMe/TCP, without asynchronous events: no aborts; the controller and its commands are
     * abandoned, and with them the send buffer; what is in the network still arrives.
     */
    NVME(0.03, false, false),
    /** As hosts that send the NVMe command Abort first. */
    NVME_WITH_ABORT(0.03, false, true),
    /** As Linux over NVMe/TCP: it also answers pings, on the admin queue. */
    NVME_WITH_EVENTS(0.03, false, false),
    /**
     * As Linux over RDMA: each poll empties the completion queue, and commands then overtake each
     * other while they wait for memory or for an RDMA READ.
     */
    NVME_RDMA(0.03, false, false);

    private final double stallChance;
    private final boolean answersPings;
    private final boolean aborts;

    HostStyle(double stallChance, boolean answersPings, boolean aborts) {
        this.stallChance = stallChance;
        this.answersPings = answersPings;
        this.aborts = aborts;
    }

    /** Probability that the front end stalls before reading one of its commands. */
    double stallChance() {
        return stallChance;
    }

    /** Whether its ping replies are ordered after its commands, on the same connection. */
    public boolean answersPings() {
        return answersPings;
    }

    /** A style that differs in that respect. */
    public HostStyle otherKind() {
        return answersPings ? NVME : MULTIPATH;
    }

    public boolean aborts() {
        return aborts;
    }

    /** Whether it resets the unit when an abort is not answered. */
    public boolean resets() {
        return this == MULTIPATH || this == ISCSI;
    }
}
