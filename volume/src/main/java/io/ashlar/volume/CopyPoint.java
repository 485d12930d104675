package io.ashlar.volume;

import io.ashlar.common.VolumeId;
import io.ashlar.common.crypt.Secret;

/**
 * A temporary point-in-time image of a volume, taken at a host's request as the source of offloaded
 * copies (ADR 15). Any node can read it, regardless of which nodes are up.
 *
 * @param volume the source volume
 * @param number unique within the volume
 * @param bytes the volume's size at that time
 * @param key a random secret with which front ends authenticate the tokens that they give to hosts
 * @param isExpired whether it has expired and can no longer be read
 */
public record CopyPoint(VolumeId volume, long number, long bytes, Secret key, boolean isExpired) {
    /** The minimum lifetime, from the response to {@link IoRequest.TakeCopyPoint}. */
    public static final int LIFETIME_SECONDS = 300;
}
