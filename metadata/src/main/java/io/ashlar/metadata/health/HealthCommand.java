package io.ashlar.metadata.health;

import io.ashlar.common.crypt.Sealed;
import io.ashlar.metadata.model.Command;
import java.util.List;
import java.util.Optional;

/** The commands for health events, mutes and notifications. */
public sealed interface HealthCommand extends Command {
    /** Records which health conditions are present at a time; the events of all others end. */
    record NoteConditions(List<ClusterEvent> present, long millis) implements HealthCommand {
        public NoteConditions {
            present = List.copyOf(present);
        }
    }

    /** Sets a mute, or removes it if it is not active at {@code nowMillis}. */
    record MuteHealth(HealthMute mute, long nowMillis) implements HealthCommand {}

    /**
     * Creates, changes or deletes a channel. A changed channel keeps its record of sent
     * notifications.
     *
     * @param expected its present settings; empty if it is new
     */
    record SetChannel(String name, Optional<Sealed> expected, Optional<NotificationChannel> channel)
            implements HealthCommand {}

    /** Records the result of an attempt to send a message. */
    record NoteDelivery(String channel, List<ClusterEvent> announced, String error)
            implements HealthCommand {
        public NoteDelivery {
            announced = List.copyOf(announced);
        }
    }
}
