package io.ashlar.control.notify;

import io.ashlar.api.Schemas;
import io.ashlar.api.Schemas.Condition;
import io.ashlar.control.access.KeyOperations;
import io.ashlar.control.checks.Severity;
import io.ashlar.control.checks.Subjects;
import io.ashlar.control.core.ChangeRequest;
import io.ashlar.control.core.ControlAccess;
import io.ashlar.control.core.ControlException;
import io.ashlar.control.core.LocalNode;
import io.ashlar.metadata.health.HealthCommand;
import io.ashlar.metadata.health.NotificationChannel;
import io.ashlar.metadata.model.Names;
import java.io.IOException;
import java.util.List;
import java.util.Optional;

/** Requests about notification channels. */
public final class ChannelOperations {
    private final ControlAccess control;
    private final LocalNode local;
    private final KeyOperations keys;

    public ChannelOperations(ControlAccess control, LocalNode local, KeyOperations keys) {
        this.control = control;
        this.local = local;
        this.keys = keys;
    }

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
                        null);
        try {
            Destination.open(channel, local.keys().keys())
                    .send(
                            new Notice(
                                    Notifier.clusterName(control.newest()),
                                    List.of(test),
                                    List.of()));
        } catch (IOException e) {
            throw ControlException.conflict(
                    "not_delivered",
                    "the message was not delivered: " + Destination.reason(e),
                    "check the address, the login and the CA certificate");
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            throw ControlException.unknownOutcome("the node is stopping", "ask another node");
        }
        if (!channel.error().isEmpty()) {
            control.submitPlain(new HealthCommand.NoteDelivery(name, named(name).announced(), ""));
        }
        return view(named(name));
    }

    private NotificationChannel named(String name) {
        NotificationChannel channel = control.current().administration().channels().get(name);
        if (channel == null) {
            throw ControlException.notFound(
                    "there is no channel " + Names.quoted(name),
                    "list them with 'ashlar notify list'");
        }
        return channel;
    }
}
