package io.ashlar.volume;

/**
 * An estimate of the space available to volumes. Percentages refer to the fullest device, since
 * volumes are striped over all devices.
 *
 * @param bytes the usable capacity of one pool after replication, if it were the only pool
 * @param freePercent the free share; 0 if writes may be rejected for lack of space
 * @param lowSpacePercent hosts are warned at or below this free share
 */
public record SpaceEstimate(long bytes, int freePercent, int lowSpacePercent) {}
