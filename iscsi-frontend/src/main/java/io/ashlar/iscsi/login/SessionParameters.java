package io.ashlar.iscsi.login;

import io.soabase.recordbuilder.core.RecordBuilder;

/**
 * The negotiated parameters, RFC 7143 section 13. Lengths are bytes.
 *
 * @param maxSendDataSegmentLength the longest data segment that the initiator accepts
 * @param maxReceiveDataSegmentLength the longest that we accept
 * @param maxConnections the session's connection limit
 * @param protocolLevel iSCSIProtocolLevel; 2 adds the functions of RFC 7144
 */
@RecordBuilder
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
        int protocolLevel)
        implements SessionParametersBuilder.With {
    /**
     * Returns these parameters for an additional connection, with the session-wide ones taken from
     * the session.
     */
    public SessionParameters within(SessionParameters session) {
        return session.with()
                .headerDigest(headerDigest)
                .dataDigest(dataDigest)
                .maxSendDataSegmentLength(maxSendDataSegmentLength)
                .maxReceiveDataSegmentLength(maxReceiveDataSegmentLength)
                .build();
    }
}
