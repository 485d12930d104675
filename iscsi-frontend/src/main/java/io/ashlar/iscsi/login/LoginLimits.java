package io.ashlar.iscsi.login;

/**
 * The values that this target offers in negotiations. Lengths are bytes.
 *
 * @param maxReceiveDataSegmentLength MaxRecvDataSegmentLength that we declare
 * @param maxOutstandingR2t R2Ts of one command that may be open at once
 * @param textBytesMax longest text of a negotiation, over all its PDUs
 * @param requestsMax the most Login Requests per login, and the most parts of one continued text
 */
public record LoginLimits(
        int maxReceiveDataSegmentLength,
        int maxBurstLength,
        int firstBurstLength,
        int maxOutstandingR2t,
        int textBytesMax,
        int requestsMax) {}
