package io.ashlar.metadata.wire;

import static io.ashlar.metadata.wire.ProtoMirrorCodec.optional;
import static io.ashlar.metadata.wire.ProtoVolumeCodec.uuid;

import io.ashlar.common.VolumeId;
import io.ashlar.metadata.mirrors.MirrorAttributes;
import io.ashlar.metadata.mirrors.MirrorChange;
import io.ashlar.metadata.mirrors.MirrorExtras;
import io.ashlar.metadata.mirrors.MirrorIncoming;
import io.ashlar.metadata.mirrors.MirrorObservations;
import io.ashlar.metadata.mirrors.MirrorSnapshot;
import io.ashlar.metadata.model.QosLimits;
import io.ashlar.metadata.wire.proto.Proto;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.function.ToLongFunction;

/** The messages of {@code control.proto} about mirrors that are new in format version 3. */
final class ProtoMirrorExtrasCodec {
    private ProtoMirrorExtrasCodec() {}

    static Proto.MirrorExtras.Builder toMessage(MirrorExtras extras) {
        var message =
                Proto.MirrorExtras.newBuilder()
                        .addAllAttributes(attributeMessages(extras.attributes()))
                        .addAllRequested(
                                extras.requested().stream()
                                        .map(ProtoMirrorCodec::toMessage)
                                        .toList())
                        .addAllWaiting(numbers(extras.waiting()))
                        .addAllFormerCopies(nameMessages(extras.formerCopies()))
                        .setInheritedMismatch(extras.inheritedMismatch())
                        .setIncoming(toMessage(extras.incoming()))
                        .setIsStalled(extras.isStalled())
                        .setHasSnapshots(extras.hasSnapshots())
                        .addAllDisplaced(ProtoMirrorCodec.toMessages(extras.displaced()))
                        .setObserved(toMessage(extras.observed()));
        extras.sharedSnapshots()
                .forEach((id, layers) ->
                        message.addSharedSnapshotsBuilder()
                                .setVolume(id.value())
                                .addAllLayers(layers));
        return message;
    }

    static MirrorExtras read(Proto.MirrorExtras message) {
        return new MirrorExtras(
                attributes(message.getAttributesList()),
                message.getRequestedList().stream().map(ProtoVolumeCodec::uuid).toList(),
                volumes(message.getWaitingList()),
                names(message.getFormerCopiesList()),
                message.getInheritedMismatch(),
                read(message.getIncoming()),
                message.getIsStalled(),
                message.getHasSnapshots(),
                byVolume(
                        message.getSharedSnapshotsList(),
                        Proto.MirrorLayers::getVolume,
                        each -> new TreeSet<>(each.getLayersList())),
                ProtoMirrorCodec.read(message.getDisplacedList()),
                read(message.getObserved()));
    }

    static Proto.MirrorIncoming.Builder toMessage(MirrorIncoming incoming) {
        var message =
                Proto.MirrorIncoming.newBuilder()
                        .addAllAttributes(attributeMessages(incoming.attributes()));
        incoming.snapshot().ifPresent(snapshot -> message.setSnapshot(toMessage(snapshot)));
        incoming.bases()
                .forEach((id, base) ->
                        message.addBasesBuilder()
                                .setVolume(id.value())
                                .setReference(ProtoMirrorCodec.toMessage(base.reference()))
                                .setLayer(base.layer()));
        return message;
    }

    static MirrorIncoming read(Proto.MirrorIncoming message) {
        return new MirrorIncoming(
                attributes(message.getAttributesList()),
                optional(message.hasSnapshot(), read(message.getSnapshot())),
                byVolume(
                        message.getBasesList(),
                        Proto.MirrorBase::getVolume,
                        each ->
                                new MirrorIncoming.Base(
                                        uuid(each.getReference()), each.getLayer())));
    }

    static Proto.MirrorObservations.Builder toMessage(MirrorObservations observed) {
        return Proto.MirrorObservations.newBuilder()
                .setNoPointSinceMillis(observed.noPointSinceMillis())
                .addAllBackedUpOnPeer(numbers(observed.backedUpOnPeer()))
                .addAllScheduledOnPeer(numbers(observed.scheduledOnPeer()))
                .addAllNamesOnPeer(nameMessages(observed.namesOnPeer()))
                .setSnapshotError(observed.snapshotError())
                .setPeerWarning(observed.peerWarning());
    }

    static MirrorObservations read(Proto.MirrorObservations message) {
        return new MirrorObservations(
                message.getNoPointSinceMillis(),
                volumes(message.getBackedUpOnPeerList()),
                volumes(message.getScheduledOnPeerList()),
                names(message.getNamesOnPeerList()),
                message.getSnapshotError(),
                message.getPeerWarning());
    }

    static Proto.AlignMirrorSnapshots.Builder toMessage(MirrorChange.AlignSnapshots change) {
        var message =
                Proto.AlignMirrorSnapshots.newBuilder()
                        .setVolume(change.volume().value())
                        .addAllDeleted(change.deleted());
        change.present()
                .forEach((layer, snapshot) ->
                        message.addPresentBuilder()
                                .setLayer(layer)
                                .setSnapshot(toMessage(snapshot)));
        return message;
    }

    static MirrorChange.AlignSnapshots read(Proto.AlignMirrorSnapshots message) {
        SortedMap<Long, MirrorSnapshot> present = new TreeMap<>();
        message.getPresentList()
                .forEach(each -> present.put(each.getLayer(), read(each.getSnapshot())));
        return new MirrorChange.AlignSnapshots(
                new VolumeId(message.getVolume()),
                present,
                new TreeSet<>(message.getDeletedList()));
    }

    private static Proto.MirrorSnapshot.Builder toMessage(MirrorSnapshot snapshot) {
        return Proto.MirrorSnapshot.newBuilder()
                .setId(ProtoMirrorCodec.toMessage(snapshot.id()))
                .setName(snapshot.name())
                .setMillis(snapshot.millis())
                .setIsProtected(snapshot.isProtected())
                .addAllLabels(ProtoVolumeCodec.toMessages(snapshot.labels()));
    }

    private static MirrorSnapshot read(Proto.MirrorSnapshot message) {
        return new MirrorSnapshot(
                uuid(message.getId()),
                message.getName(),
                message.getMillis(),
                message.getIsProtected(),
                ProtoVolumeCodec.labels(message.getLabelsList()));
    }

    private static List<Proto.MirrorAttributes> attributeMessages(
            SortedMap<VolumeId, MirrorAttributes> all) {
        List<Proto.MirrorAttributes> messages = new ArrayList<>();
        all.forEach((id, attributes) ->
                messages.add(
                        Proto.MirrorAttributes.newBuilder()
                                .setVolume(id.value())
                                .setName(attributes.name())
                                .addAllLabels(ProtoVolumeCodec.toMessages(attributes.labels()))
                                .setIops(attributes.limits().iops())
                                .setBytesPerSecond(attributes.limits().bytesPerSecond())
                                .setBurstSeconds(attributes.limits().burstSeconds())
                                .build()));
        return messages;
    }

    private static SortedMap<VolumeId, MirrorAttributes> attributes(
            List<Proto.MirrorAttributes> messages) {
        return byVolume(
                messages,
                Proto.MirrorAttributes::getVolume,
                each ->
                        new MirrorAttributes(
                                each.getName(),
                                ProtoVolumeCodec.labels(each.getLabelsList()),
                                new QosLimits(
                                        each.getIops(),
                                        each.getBytesPerSecond(),
                                        each.getBurstSeconds())));
    }

    private static List<Proto.MirrorName> nameMessages(SortedMap<VolumeId, String> names) {
        return names.entrySet().stream()
                .map(each ->
                        Proto.MirrorName.newBuilder()
                                .setVolume(each.getKey().value())
                                .setName(each.getValue())
                                .build())
                .toList();
    }

    private static SortedMap<VolumeId, String> names(List<Proto.MirrorName> messages) {
        return byVolume(messages, Proto.MirrorName::getVolume, Proto.MirrorName::getName);
    }

    private static List<Long> numbers(SortedSet<VolumeId> volumes) {
        return volumes.stream().map(VolumeId::value).toList();
    }

    private static SortedSet<VolumeId> volumes(List<Long> numbers) {
        return new TreeSet<>(numbers.stream().map(VolumeId::new).toList());
    }

    private static <M, V> SortedMap<VolumeId, V> byVolume(
            List<M> messages, ToLongFunction<M> volume, Function<M, V> value) {
        SortedMap<VolumeId, V> all = new TreeMap<>();
        messages.forEach(
                each -> all.put(new VolumeId(volume.applyAsLong(each)), value.apply(each)));
        return all;
    }
}
