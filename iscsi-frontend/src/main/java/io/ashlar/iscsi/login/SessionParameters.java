package io.ashlar.iscsi.login;

/**
 * The negotiated parameters, RFC 7143 section 13. Lengths are bytes.
 *
 * @param maxSendDataSegmentLength the longest data segment that the initiator accepts
 * @param maxReceiveDataSegmentLength the longest that we accept
 * @param maxConnections the session's connection limit
 * @param protocolLevel iSCSIProtocolLevel; 2 adds the functions of RFC 7144
 */
public record SessionParameters(
        boolean headerDigest,
        boolean dataDigest,
        boolean initialR2t,
        boolean immediateData,
        int maxSendDataSegmentLength,
        int maxReceiveDataSegmentLength,
        int maxBurstLength,
        int firstBurstLength,
        int maxOutstandingR2t,
        int defaultTime2Wait,
        int defaultTime2Retain,
        int maxConnections,
        int protocolLevel) {
    /**
     * Returns these parameters for an additional connection, with the session-wide ones taken from
     * the session.
     */
    public SessionParameters within(SessionParameters session) {
        return new SessionParameters(
                headerDigest,
                dataDigest,
                session.initialR2t,
                session.immediateData,
                maxSendDataSegmentLength,
                maxReceiveDataSegmentLength,
                session.maxBurstLength,
                session.firstBurstLength,
                session.maxOutstandingR2t,
                session.defaultTime2Wait,
                session.defaultTime2Retain,
                session.maxConnections,
                session.protocolLevel);
    }
}
