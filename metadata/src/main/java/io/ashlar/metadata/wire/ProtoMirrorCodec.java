package io.ashlar.metadata.wire;

import static io.ashlar.metadata.wire.ProtoVolumeCodec.uuid;

import io.ashlar.common.VolumeId;
import io.ashlar.common.data.WireFormatException;
import io.ashlar.metadata.mirrors.Mirror;
import io.ashlar.metadata.mirrors.MirrorBook;
import io.ashlar.metadata.mirrors.MirrorExtras;
import io.ashlar.metadata.mirrors.MirrorPeer;
import io.ashlar.metadata.mirrors.MirrorPoint;
import io.ashlar.metadata.state.ControlState;
import io.ashlar.metadata.wire.proto.Proto;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;

/** The messages of {@code control.proto} about the state of mirrors and their peers. */
final class ProtoMirrorCodec {
    private ProtoMirrorCodec() {}

    static void write(Proto.State.Builder message, MirrorBook book) {
        book.peers().values().forEach(peer -> message.addMirrorPeers(toMessage(peer)));
        book.all().values().forEach(mirror -> message.addMirrors(toMessage(mirror)));
    }

    static MirrorBook read(Proto.State message, ControlState state) {
        MirrorBook book =
                MirrorBook.of(
                        message.getMirrorPeersList().stream().map(ProtoMirrorCodec::read).toList(),
                        message.getMirrorsList().stream().map(ProtoMirrorCodec::read).toList());
        if (!state.volumes().keySet().containsAll(book.byVolume().keySet())) {
            throw new WireFormatException("the mirror of a missing volume");
        }
        return book;
    }

    static Proto.MirrorPeer.Builder toMessage(MirrorPeer peer) {
        var message = Proto.MirrorPeer.newBuilder().setName(peer.name());
        peer.invitation()
                .ifPresent(each ->
                        message.getInvitationBuilder()
                                .setTokenHash(each.tokenHash())
                                .setExpiresMillis(each.expiresMillis()));
        peer.link()
                .ifPresent(link ->
                        message.getLinkBuilder()
                                .setCluster(toMessage(link.cluster()))
                                .addAllAddresses(link.addresses())
                                .setCaFingerprint(link.caFingerprint())
                                .setTokenHash(link.tokenHash())
                                .setToken(ProtoBackupCodec.toMessage(link.token())));
        return message;
    }

    static MirrorPeer read(Proto.MirrorPeer message) {
        return new MirrorPeer(
                message.getName(),
                optional(message.hasInvitation(), message.getInvitation())
                        .map(each ->
                                new MirrorPeer.Invitation(
                                        each.getTokenHash(), each.getExpiresMillis())),
                optional(message.hasLink(), message.getLink())
                        .map(link ->
                                new MirrorPeer.Link(
                                        uuid(link.getCluster()),
                                        link.getAddressesList(),
                                        link.getCaFingerprint(),
                                        link.getTokenHash(),
                                        ProtoBackupCodec.sealed(link.getToken()))));
    }

    private static Proto.Mirror.Builder toMessage(Mirror mirror) {
        var message =
                Proto.Mirror.newBuilder()
                        .setName(mirror.name())
                        .setId(toMessage(mirror.id()))
                        .setPeer(mirror.peer())
                        .setPool(mirror.pool())
                        .setRevision(mirror.revision())
                        .setRole(toMessage(mirror.role()))
                        .setVolumes(toMessage(mirror.volumes()))
                        .setSettings(toMessage(mirror.settings()))
                        .setOfferedPool(mirror.offeredPool().orElse(""))
                        .setReceivedBytes(mirror.receivedBytes())
                        .setVerification(toMessage(mirror.verification()))
                        .setProblems(toMessage(mirror.problems()))
                        .setIsRecovered(mirror.isRecovered());
        for (MirrorPoint point : mirror.points()) {
            message.addPointsBuilder()
                    .setId(toMessage(point.id()))
                    .setMillis(point.millis())
                    .addAllLayers(toMessages(point.layers()))
                    .setIsAbandoned(point.isAbandoned());
        }
        if (!mirror.extras().equals(MirrorExtras.NONE)) {
            message.setExtras(ProtoMirrorExtrasCodec.toMessage(mirror.extras()));
        }
        mirror.acknowledged().ifPresent(point -> message.setAcknowledged(toMessage(point)));
        mirror.transfer().ifPresent(transfer -> message.setTransfer(toMessage(transfer)));
        return message;
    }

    private static Mirror read(Proto.Mirror message) {
        return new Mirror(
                message.getName(),
                uuid(message.getId()),
                message.getPeer(),
                message.getPool(),
                message.getRevision(),
                read(message.getRole()),
                read(message.getVolumes()),
                read(message.getSettings()),
                optional(!message.getOfferedPool().isEmpty(), message.getOfferedPool()),
                message.getPointsList().stream()
                        .map(point ->
                                new MirrorPoint(
                                        uuid(point.getId()),
                                        point.getMillis(),
                                        read(point.getLayersList()),
                                        point.getIsAbandoned()))
                        .toList(),
                optional(message.hasAcknowledged(), uuid(message.getAcknowledged())),
                optional(message.hasTransfer(), read(message.getTransfer())),
                message.getReceivedBytes(),
                read(message.getVerification()),
                read(message.getProblems()),
                message.getIsRecovered(),
                ProtoMirrorExtrasCodec.read(message.getExtras()));
    }

    static Proto.MirrorRole toMessage(Mirror.Role role) {
        return Proto.MirrorRole.valueOf(role.name());
    }

    static Mirror.Role read(Proto.MirrorRole role) {
        if (role == Proto.MirrorRole.UNRECOGNIZED) {
            throw new WireFormatException("an unknown role of a mirror");
        }
        return Mirror.Role.valueOf(role.name());
    }

    static Proto.MirrorVolumes.Builder toMessage(SortedMap<VolumeId, UUID> volumes) {
        var message = Proto.MirrorVolumes.newBuilder();
        volumes.forEach((id, key) ->
                message.addVolumesBuilder().setVolume(id.value()).setKey(toMessage(key)));
        return message;
    }

    static SortedMap<VolumeId, UUID> read(Proto.MirrorVolumes message) {
        SortedMap<VolumeId, UUID> volumes = new TreeMap<>();
        message.getVolumesList()
                .forEach(each -> volumes.put(new VolumeId(each.getVolume()), uuid(each.getKey())));
        return volumes;
    }

    static Proto.MirrorSettings.Builder toMessage(Mirror.Settings settings) {
        return Proto.MirrorSettings.newBuilder()
                .setRpoSeconds(settings.rpoSeconds())
                .setBytesPerSecond(settings.bytesPerSecond())
                .setIsPaused(settings.isPaused());
    }

    static Mirror.Settings read(Proto.MirrorSettings message) {
        return new Mirror.Settings(
                message.getRpoSeconds(), message.getBytesPerSecond(), message.getIsPaused());
    }

    static Proto.MirrorTransfer.Builder toMessage(Mirror.Transfer transfer) {
        var message =
                Proto.MirrorTransfer.newBuilder()
                        .setStream(toMessage(transfer.stream()))
                        .setPoint(toMessage(transfer.point()))
                        .setMillis(transfer.millis())
                        .setDone(toMessage(transfer.done()));
        transfer.base().ifPresent(base -> message.setBase(toMessage(base)));
        return message;
    }

    static Mirror.Transfer read(Proto.MirrorTransfer message) {
        return new Mirror.Transfer(
                uuid(message.getStream()),
                uuid(message.getPoint()),
                message.getMillis(),
                optional(message.hasBase(), uuid(message.getBase())),
                read(message.getDone()));
    }

    static Proto.MirrorVerification.Builder toMessage(Mirror.Verification verification) {
        var message =
                Proto.MirrorVerification.newBuilder()
                        .setPassedMillis(verification.passedMillis())
                        .setMismatch(verification.mismatch());
        verification.running().ifPresent(cursor -> message.setRunning(toMessage(cursor)));
        return message;
    }

    static Mirror.Verification read(Proto.MirrorVerification message) {
        return new Mirror.Verification(
                optional(message.hasRunning(), read(message.getRunning())),
                message.getPassedMillis(),
                message.getMismatch());
    }

    static Proto.MirrorProblems.Builder toMessage(Mirror.Problems problems) {
        return Proto.MirrorProblems.newBuilder()
                .setIsSplit(problems.isSplit())
                .setError(problems.error())
                .setPeerError(problems.peerError());
    }

    static Mirror.Problems read(Proto.MirrorProblems message) {
        return new Mirror.Problems(
                message.getIsSplit(), message.getError(), message.getPeerError());
    }

    static Proto.VolumeValue.Builder toMessage(Mirror.Cursor cursor) {
        return Proto.VolumeValue.newBuilder().setVolume(cursor.volume()).setValue(cursor.offset());
    }

    static Mirror.Cursor read(Proto.VolumeValue message) {
        return new Mirror.Cursor(message.getVolume(), message.getValue());
    }

    static List<Proto.VolumeValue> toMessages(SortedMap<VolumeId, Long> values) {
        return values.entrySet().stream()
                .map(each ->
                        Proto.VolumeValue.newBuilder()
                                .setVolume(each.getKey().value())
                                .setValue(each.getValue())
                                .build())
                .toList();
    }

    static SortedMap<VolumeId, Long> read(List<Proto.VolumeValue> messages) {
        SortedMap<VolumeId, Long> values = new TreeMap<>();
        messages.forEach(each -> values.put(new VolumeId(each.getVolume()), each.getValue()));
        return values;
    }

    static Proto.Uuid toMessage(UUID id) {
        return ProtoVolumeCodec.toMessage(id);
    }

    static <T> Optional<T> optional(boolean isPresent, T value) {
        return isPresent ? Optional.of(value) : Optional.empty();
    }
}
