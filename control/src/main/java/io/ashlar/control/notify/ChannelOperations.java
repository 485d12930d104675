package io.ashlar.control.notify;

import io.ashlar.api.Schemas;
import io.ashlar.api.Schemas.Condition;
import io.ashlar.control.access.KeyOperations;
import io.ashlar.control.checks.conditions.Severity;
import io.ashlar.control.checks.conditions.Subjects;
import io.ashlar.control.core.ChangeRequest;
import io.ashlar.control.core.ControlAccess;
import io.ashlar.control.core.ControlException;
import io.ashlar.metadata.health.HealthCommand;
import io.ashlar.metadata.health.NotificationChannel;
import io.ashlar.metadata.model.Names;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** Requests about notification channels. */
public record ChannelOperations(ControlAccess control, KeyOperations keys, Courier courier) {
    /** Less than a client waits for the response. */
    private static final Duration TEST_TIMEOUT = Duration.ofSeconds(30);

    public List<Schemas.Channel> list() {
        return control.current().administration().channels().values().stream()
                .map(ChannelOperations::view)
                .toList();
    }

    private static Schemas.Channel view(NotificationChannel channel) {
        return new Schemas.Channel(
                channel.name(),
                channel.summary(),
                channel.error().isEmpty() ? null : channel.error());
    }

    public Schemas.Channel set(String name, Schemas.SetChannel request) {
        var destination = new Destination(request);
        Optional<NotificationChannel> former =
                Optional.ofNullable(control.current().administration().channels().get(name));
        long millis =
                Math.max(
                        control.env().millis(),
                        former.map(NotificationChannel::changedMillis).orElse(0L) + 1);
        var channel =
                new NotificationChannel(
                        name,
                        destination.summary(),
                        millis,
                        destination.seal(name, keys.shared()),
                        List.of(),
                        "");
        control.submit(
                new HealthCommand.SetChannel(
                        name, former.map(NotificationChannel::settings), Optional.of(channel)));
        return view(channel);
    }

    public void delete(String name) {
        control.submit(
                new HealthCommand.SetChannel(
                        name, Optional.of(named(name).settings()), Optional.empty()));
    }

    /** Sends a message from this node. A success ends the channel's error. */
    public Schemas.Channel test(String name) {
        NotificationChannel channel = named(name);
        if (ChangeRequest.isCurrentDryRun()) {
            return view(channel);
        }
        var test =
                new Condition(
                        "TEST",
                        Severity.INFO.name(),
                        Subjects.CLUSTER,
                        "this is a test of channel " + name,
                        "None.",
                        "nothing needs to be done",
                        null,
                        null);
        Courier.Delivery delivery =
                courier.start(
                        channel,
                        new Notice(Notice.nameOf(control.newest()), List.of(test), List.of()),
                        _ -> true);
        try {
            Receipt receipt = delivery.await(TEST_TIMEOUT).orElseGet(delivery::abort);
            if (!receipt.problem().isEmpty()) {
                throw ControlException.conflict(
                        "not_delivered",
                        "the message was not delivered"
                                + (receipt.isDelivered() ? " to everybody: " : ": ")
                                + receipt.problem(),
                        "check the address, the login and the CA certificate");
            }
        } catch (InterruptedException _) {
            delivery.abort();
            Thread.currentThread().interrupt();
            throw ControlException.unknownOutcome("the node is stopping", "ask another node");
        }
        if (!channel.error().isEmpty()) {
            control.submitPlain(new HealthCommand.NoteDelivery(name, named(name).announced(), ""));
        }
        return view(named(name));
    }

    private NotificationChannel named(String name) {
        return ControlException.found(
                control.current().administration().channels().get(name),
                "there is no channel " + Names.quoted(name),
                "list them with 'ashlar notify list'");
    }
}
