package io.ashlar.metadata.wire;

import io.ashlar.metadata.health.ClusterEvent;
import io.ashlar.metadata.health.HealthCommand;
import io.ashlar.metadata.health.NotificationChannel;
import io.ashlar.metadata.state.ControlState;
import io.ashlar.metadata.wire.proto.Proto;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/** Cluster events and notification channels, in commands and in the state. */
final class ProtoEventCodec {
    private ProtoEventCodec() {}

    static List<Proto.ClusterEvent> toMessages(List<ClusterEvent> events) {
        return events.stream().map(ProtoEventCodec::toMessage).toList();
    }

    private static Proto.ClusterEvent toMessage(ClusterEvent event) {
        return Proto.ClusterEvent.newBuilder()
                .setCode(event.code())
                .setSubject(event.subject())
                .setCritical(event.isCritical())
                .setMessage(event.message())
                .setBeganMillis(event.beganMillis())
                .setEndedMillis(event.endedMillis())
                .build();
    }

    static List<ClusterEvent> read(List<Proto.ClusterEvent> messages) {
        return messages.stream().map(ProtoEventCodec::read).toList();
    }

    private static ClusterEvent read(Proto.ClusterEvent event) {
        return new ClusterEvent(
                event.getCode(),
                event.getSubject(),
                event.getCritical(),
                event.getMessage(),
                event.getBeganMillis(),
                event.getEndedMillis());
    }

    static Proto.SetChannel toMessage(HealthCommand.SetChannel command) {
        Proto.SetChannel.Builder message = Proto.SetChannel.newBuilder().setName(command.name());
        command.expected()
                .ifPresent(expected -> message.setExpected(ProtoBackupCodec.toMessage(expected)));
        command.channel().ifPresent(channel -> message.setChannel(toMessage(channel)));
        return message.build();
    }

    static HealthCommand.SetChannel read(Proto.SetChannel message) {
        return new HealthCommand.SetChannel(
                message.getName(),
                message.hasExpected()
                        ? Optional.of(ProtoBackupCodec.sealed(message.getExpected()))
                        : Optional.empty(),
                message.hasChannel() ? Optional.of(read(message.getChannel())) : Optional.empty());
    }

    static Proto.Delivery toMessage(HealthCommand.NoteDelivery command) {
        return Proto.Delivery.newBuilder()
                .setChannel(command.channel())
                .addAllAnnounced(toMessages(command.announced()))
                .setError(command.error())
                .build();
    }

    static HealthCommand.NoteDelivery read(Proto.Delivery message) {
        return new HealthCommand.NoteDelivery(
                message.getChannel(), read(message.getAnnouncedList()), message.getError());
    }

    static void write(Proto.State.Builder message, ControlState state) {
        state.administration()
                .channels()
                .values()
                .forEach(channel -> message.addChannels(toMessage(channel)));
    }

    static ControlState read(Proto.State message, ControlState state) {
        SortedMap<String, NotificationChannel> channels = new TreeMap<>();
        message.getChannelsList()
                .forEach(channel -> channels.put(channel.getName(), read(channel)));
        return state.withAdministration(
                state.administration().withChannels(Collections.unmodifiableSortedMap(channels)));
    }

    private static Proto.Channel toMessage(NotificationChannel channel) {
        return Proto.Channel.newBuilder()
                .setName(channel.name())
                .setSummary(channel.summary())
                .setChangedMillis(channel.changedMillis())
                .setSettings(ProtoBackupCodec.toMessage(channel.settings()))
                .addAllAnnounced(toMessages(channel.announced()))
                .setError(channel.error())
                .build();
    }

    private static NotificationChannel read(Proto.Channel message) {
        return new NotificationChannel(
                message.getName(),
                message.getSummary(),
                message.getChangedMillis(),
                ProtoBackupCodec.sealed(message.getSettings()),
                read(message.getAnnouncedList()),
                message.getError());
    }
}
