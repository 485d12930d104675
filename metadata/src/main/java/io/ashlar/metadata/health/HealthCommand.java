package io.ashlar.metadata.health;

import io.ashlar.metadata.model.Command;
import java.util.List;

/** The commands for health events and mutes. */
public sealed interface HealthCommand extends Command {
    /** Records which health conditions are present at a time; the events of all others end. */
    record NoteConditions(List<ClusterEvent> present, long millis)
            implements HealthCommand, Version2 {
        public NoteConditions {
            present = List.copyOf(present);
        }
    }

    /** Sets a mute, or removes it if it is not active at {@code nowMillis}. */
    record MuteHealth(HealthMute mute, long nowMillis) implements HealthCommand {}
}
