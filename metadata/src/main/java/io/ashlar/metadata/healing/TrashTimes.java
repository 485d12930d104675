package io.ashlar.metadata.healing;

import io.ashlar.common.VolumeId;
import io.ashlar.metadata.model.Command;
import io.ashlar.metadata.state.ControlState;
import io.ashlar.metadata.volumes.VolumeCommand;
import io.ashlar.metadata.volumes.VolumeCommand.AgeTrash;
import io.ashlar.metadata.volumes.VolumeRecord;
import io.ashlar.metadata.volumes.VolumeTraits.Trashed;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * Purges volumes whose time in the trash has expired. The leader measures it by its monotonic
 * clock, so a wrong wall clock deletes nothing, and checkpoints it periodically for the next
 * leader. A leader change keeps a volume up to {@link #NOTED_EVERY} longer, never shorter.
 */
final class TrashTimes {
    static final Duration NOTED_EVERY = Duration.ofMinutes(10);

    /**
     * A trashed volume as it is in the state, or will be once the pending checkpoint is applied.
     */
    private record Seen(VolumeId volume, long trashedMillis, long leftMillis) {}

    private Map<Seen, Long> sinceNanos = new HashMap<>();

    void restart() {
        sinceNanos.clear();
    }

    /** At most {@code max} purges, and a checkpoint for the other volumes if one is due. */
    List<Command> step(ControlState state, long nowNanos, int max) {
        Map<Seen, Long> since = new HashMap<>();
        List<Command> commands = new ArrayList<>();
        List<AgeTrash.Part> older = new ArrayList<>();
        boolean isDue = false;
        for (VolumeRecord volume : state.volumes().values()) {
            Trashed trashed = volume.traits().trashed().orElse(null);
            if (trashed == null || volume.isDeleted()) {
                continue;
            }
            Seen seen = new Seen(volume.id(), trashed.millis(), trashed.leftMillis());
            long begin = sinceNanos.getOrDefault(seen, nowNanos);
            since.put(seen, begin);
            long passedNanos = nowNanos - begin;
            long leftMillis = trashed.leftMillis() - TimeUnit.NANOSECONDS.toMillis(passedNanos);
            if (leftMillis <= 0) {
                if (commands.size() < max
                        && volume.layers().protectedSnapshots().isEmpty()
                        && !state.locks().trash().containsKey(volume.id())) {
                    commands.add(new VolumeCommand.PurgeVolume(volume.id(), trashed.millis()));
                }
            } else if (passedNanos >= NOTED_EVERY.toNanos() / 2
                    && older.size() < AgeTrash.VOLUMES_MAX) {
                isDue |= passedNanos >= NOTED_EVERY.toNanos();
                older.add(
                        new AgeTrash.Part(
                                volume.id(), trashed.millis(), trashed.leftMillis(), leftMillis));
            }
        }
        if (isDue) {
            commands.add(new AgeTrash(older));
            for (AgeTrash.Part part : older) {
                since.put(
                        new Seen(part.volume(), part.expectedMillis(), part.leftMillis()),
                        nowNanos);
            }
        }
        sinceNanos = since;
        return commands;
    }
}
