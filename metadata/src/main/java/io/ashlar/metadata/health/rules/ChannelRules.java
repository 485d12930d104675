package io.ashlar.metadata.health.rules;

import io.ashlar.metadata.health.HealthCommand;
import io.ashlar.metadata.health.NotificationChannel;
import io.ashlar.metadata.model.Names;
import io.ashlar.metadata.model.SortedMaps;
import io.ashlar.metadata.rules.Rejection;
import io.ashlar.metadata.rules.Result;
import io.ashlar.metadata.rules.Step;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;

/** The commands about notification channels. */
final class ChannelRules {
    private ChannelRules() {}

    static Result set(Step step, HealthCommand.SetChannel command) {
        SortedMap<String, NotificationChannel> all = step.state().administration().channels();
        String name = command.name();
        NotificationChannel former = all.get(name);
        if (!Optional.ofNullable(former)
                .map(NotificationChannel::settings)
                .equals(command.expected())) {
            throw Rejection.stale(
                    "channel " + Names.quoted(name) + " was changed meanwhile; repeat the request");
        }
        NotificationChannel channel = command.channel().orElse(null);
        if (channel == null) {
            return applied(step, SortedMaps.without(all, name));
        }
        if (!Names.isName(name) || !name.equals(channel.name())) {
            throw Rejection.invalid(
                    Names.quoted(name) + " is not a valid name; " + Names.NAME_RULE);
        }
        if (former == null && all.size() >= NotificationChannel.COUNT_MAX) {
            throw Rejection.invalid("there are " + all.size() + " channels; remove one");
        }
        return applied(
                step,
                SortedMaps.with(
                        all,
                        name,
                        channel.withDelivery(former == null ? List.of() : former.announced(), "")));
    }

    static Result note(Step step, HealthCommand.NoteDelivery command) {
        SortedMap<String, NotificationChannel> all = step.state().administration().channels();
        NotificationChannel channel = all.get(command.channel());
        if (channel == null) {
            throw Rejection.notFound(
                    "there is no channel "
                            + Names.quoted(command.channel())
                            + "; list them with 'ashlar notify list'");
        }
        return applied(
                step,
                SortedMaps.with(
                        all,
                        channel.name(),
                        channel.withDelivery(command.announced(), command.error())));
    }

    private static Result applied(Step step, SortedMap<String, NotificationChannel> channels) {
        return step.applied(
                step.state()
                        .withAdministration(step.state().administration().withChannels(channels)));
    }
}
