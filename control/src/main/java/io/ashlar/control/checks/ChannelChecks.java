package io.ashlar.control.checks;

import io.ashlar.api.Schemas.Condition;
import io.ashlar.metadata.health.NotificationChannel;
import java.util.function.Consumer;

/** Checks that notifications are delivered. */
final class ChannelChecks {
    private ChannelChecks() {}

    static void run(ClusterSurvey survey, Consumer<Condition> raise) {
        for (NotificationChannel channel : survey.state().administration().channels().values()) {
            if (!channel.error().isEmpty()) {
                raise.accept(
                        HealthCode.NOTIFICATION_FAILED.about(
                                "channel/" + channel.name(),
                                "a message to channel "
                                        + channel.name()
                                        + " was not delivered: "
                                        + channel.error(),
                                "correct that, and run 'ashlar notify test "
                                        + channel.name()
                                        + "'"));
            }
        }
    }
}
