package io.ashlar.metadata.health;

import io.ashlar.common.crypt.Sealed;
import java.util.List;

/**
 * A destination for messages about health.
 *
 * @param summary describes the destination without its secrets
 * @param changedMillis when its settings were last changed, since 1970; a key rotation leaves it
 * @param settings encrypted as a whole, because a webhook's URL is a secret too
 * @param announced the conditions that were sent to it and not yet reported as resolved; those of
 *     one message have the same beginning. Also those that are still to be sent, which have no
 *     beginning, and those that were resolved recently
 * @param error why the last message could not be delivered; empty if it was
 */
public record NotificationChannel(
        String name,
        String summary,
        long changedMillis,
        Sealed settings,
        List<ClusterEvent> announced,
        String error) {
    public static final int COUNT_MAX = 16;

    public NotificationChannel {
        announced = List.copyOf(announced);
    }

    /** The associated data of the encrypted settings. */
    public static String purpose(String name) {
        return "notification channel " + name;
    }

    public NotificationChannel with(Sealed other) {
        return new NotificationChannel(name, summary, changedMillis, other, announced, error);
    }

    public NotificationChannel withDelivery(List<ClusterEvent> events, String problem) {
        return new NotificationChannel(name, summary, changedMillis, settings, events, problem);
    }
}
