package io.ashlar.metadata.backups;

import io.ashlar.common.VolumeId;
import java.util.SortedMap;

/**
 * One backup of a policy.
 *
 * @param number unique in its series
 * @param millis the time of its snapshots
 * @param layers the snapshot of each volume
 * @param object its last checkpoint, if any, while it runs; then its manifest
 * @param readBytes read from the snapshots, by all attempts
 * @param storedBytes added to the repository, by all attempts
 */
public record BackupRun(
        long number,
        long millis,
        SortedMap<VolumeId, Long> layers,
        String object,
        long readBytes,
        long storedBytes) {

    public BackupRun advanced(String newObject, long newReadBytes, long newStoredBytes) {
        return new BackupRun(number, millis, layers, newObject, newReadBytes, newStoredBytes);
    }
}
