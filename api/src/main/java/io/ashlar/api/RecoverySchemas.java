package io.ashlar.api;

import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/** Backups of the control state, and what a recovery has left to do. */
public final class RecoverySchemas {
    private RecoverySchemas() {}

    /**
     * @param current whether a leader has confirmed that it is the newest state
     * @param contents the file, in Base64
     */
    public record Backup(
            UUID cluster, long index, String saved, boolean current, String contents) {}

    /**
     * @param recovered when the last recovery ran; null if there was none
     * @param stateSaved when the state that it started from was saved
     * @param open whether it waits to be finished
     */
    public record RecoveryStatus(
            @Nullable String recovered,
            @Nullable String stateSaved,
            boolean open,
            List<HeldVolume> held) {}

    public record HeldVolume(String volume, List<HoldReason> reasons) {}

    public record HoldReason(String code, String message) {}

    /** Either {@code volumes} or {@code all}. */
    public record ReleaseVolumes(@Nullable List<String> volumes, @Nullable Boolean all) {}
}
