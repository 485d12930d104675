package io.ashlar.common.data;

/**
 * CRC-32C values of parts of an array, computed when the data arrived from a host or was verified.
 * A checksum derived from these instead of from the data detects any later corruption in memory.
 * Offsets are relative to the array.
 */
public sealed interface KnownSums permits ArrivalSums, PieceSums {
    /** Whether the checksum of that part is available. */
    boolean covers(int offset, int bytes);

    /** The checksum of a part that is covered. */
    int of(int offset, int bytes);
}
