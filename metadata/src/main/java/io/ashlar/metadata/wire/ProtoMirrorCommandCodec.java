package io.ashlar.metadata.wire;

import static io.ashlar.metadata.wire.ProtoMirrorCodec.optional;
import static io.ashlar.metadata.wire.ProtoMirrorCodec.read;
import static io.ashlar.metadata.wire.ProtoMirrorCodec.toMessage;
import static io.ashlar.metadata.wire.ProtoMirrorCodec.toMessages;
import static io.ashlar.metadata.wire.ProtoVolumeCodec.uuid;

import io.ashlar.common.VolumeId;
import io.ashlar.common.data.WireFormatException;
import io.ashlar.metadata.mirrors.MirrorChange;
import io.ashlar.metadata.mirrors.MirrorCommand;
import io.ashlar.metadata.model.Command;
import io.ashlar.metadata.wire.proto.Proto;
import java.util.TreeSet;
import java.util.UUID;

/** The commands of {@code control.proto} about mirrors and their peers. */
final class ProtoMirrorCommandCodec {
    private ProtoMirrorCommandCodec() {}

    static Proto.SetMirrorPeer.Builder encode(MirrorCommand.SetMirrorPeer command) {
        var message = Proto.SetMirrorPeer.newBuilder().setPeer(toMessage(command.peer()));
        command.expected().ifPresent(expected -> message.setExpected(toMessage(expected)));
        return message;
    }

    static Command decode(Proto.SetMirrorPeer message) {
        return new MirrorCommand.SetMirrorPeer(
                read(message.getPeer()),
                optional(message.hasExpected(), read(message.getExpected())));
    }

    static Proto.CreateMirror.Builder encode(MirrorCommand.CreateMirror command) {
        return Proto.CreateMirror.newBuilder()
                .setName(command.name())
                .setId(toMessage(command.id()))
                .setPeer(command.peer())
                .setVolumes(toMessage(command.volumes()))
                .setPool(command.pool())
                .setSettings(toMessage(command.settings()));
    }

    static Command decode(Proto.CreateMirror message) {
        return new MirrorCommand.CreateMirror(
                message.getName(),
                uuid(message.getId()),
                message.getPeer(),
                read(message.getVolumes()),
                message.getPool(),
                read(message.getSettings()));
    }

    static Proto.ChangeMirror.Builder encode(MirrorCommand.ChangeMirror command) {
        var message =
                Proto.ChangeMirror.newBuilder()
                        .setMirror(toMessage(command.mirror()))
                        .setExpectedRevision(command.expectedRevision())
                        .addAllHeld(toMessages(command.held()));
        return switch (command.change()) {
            case MirrorChange.Configure c -> message.setConfigure(toMessage(c.settings()));
            case MirrorChange.SetVolumes c -> message.setSetVolumes(toMessage(c.volumes()));
            case MirrorChange.AddCopy c ->
                    message.setAddCopy(
                            Proto.AddMirrorCopy.newBuilder()
                                    .setKey(toMessage(c.key()))
                                    .setCreation(NestedCommands.write(c.creation())));
            case MirrorChange.TakePoint c -> message.setTakePoint(point(c.id(), c.millis()));
            case MirrorChange.Acknowledge c -> {
                var acknowledge = Proto.AcknowledgeMirror.newBuilder();
                c.point().ifPresent(point -> acknowledge.setPoint(toMessage(point)));
                yield message.setAcknowledge(acknowledge);
            }
            case MirrorChange.Begin c -> message.setBegin(begin(c));
            case MirrorChange.Progress c ->
                    message.setProgress(
                            Proto.MirrorProgress.newBuilder()
                                    .setStream(toMessage(c.stream()))
                                    .setDone(toMessage(c.done()))
                                    .setReceived(c.bytes()));
            case MirrorChange.Finish c ->
                    message.setFinish(
                            Proto.FinishMirrorTransfer.newBuilder()
                                    .setStream(toMessage(c.stream()))
                                    .setReceived(c.bytes()));
            case MirrorChange.Demote c -> message.setDemote(point(c.id(), c.millis()));
            case MirrorChange.Release _ ->
                    message.setRelease(Proto.NoArguments.getDefaultInstance());
            case MirrorChange.Follow _ -> message.setFollow(Proto.NoArguments.getDefaultInstance());
            case MirrorChange.Promote c -> message.setPromote(toMessage(c.from()));
            case MirrorChange.Resync c -> message.setResync(point(c.id(), c.millis()));
            case MirrorChange.Rehearse c -> message.setRehearse(c.suffix());
            case MirrorChange.Note c -> message.setNote(toMessage(c.problems()));
            case MirrorChange.Verify c -> message.setVerify(toMessage(c.verification()));
            case MirrorChange.Delete c -> message.setDelete(toMessage(c.from()));
            case MirrorChange.BeginWith c ->
                    message.setBeginWith(
                            Proto.BeginMirrorTransferWith.newBuilder()
                                    .setBegin(begin(c.begin()))
                                    .setIncoming(ProtoMirrorExtrasCodec.toMessage(c.incoming())));
            case MirrorChange.Stall c -> message.setStall(toMessage(c.stream()));
            case MirrorChange.Supersede c -> message.setSupersede(toMessage(c.receiving()));
            case MirrorChange.Observe c ->
                    message.setObserve(ProtoMirrorExtrasCodec.toMessage(c.observed()));
            case MirrorChange.SetSnapshots c -> message.setSetSnapshots(c.areMirrored());
            case MirrorChange.AlignSnapshots c ->
                    message.setAlignSnapshots(ProtoMirrorExtrasCodec.toMessage(c));
            case MirrorChange.SetPool c -> message.setSetPool(c.pool());
            case MirrorChange.Accept _ -> message.setAccept(Proto.NoArguments.getDefaultInstance());
        };
    }

    private static Proto.BeginMirrorTransfer.Builder begin(MirrorChange.Begin c) {
        return Proto.BeginMirrorTransfer.newBuilder()
                .setTransfer(toMessage(c.transfer()))
                .addAllSizes(toMessages(c.sizes()))
                .addAllIncremental(c.incremental().stream().map(VolumeId::value).toList());
    }

    private static MirrorChange.Begin begin(Proto.BeginMirrorTransfer message) {
        return new MirrorChange.Begin(
                read(message.getTransfer()),
                read(message.getSizesList()),
                new TreeSet<>(message.getIncrementalList().stream().map(VolumeId::new).toList()));
    }

    private static Proto.NewMirrorPoint.Builder point(UUID id, long millis) {
        return Proto.NewMirrorPoint.newBuilder().setId(toMessage(id)).setMillis(millis);
    }

    static Command decode(Proto.ChangeMirror message) {
        return new MirrorCommand.ChangeMirror(
                uuid(message.getMirror()),
                message.getExpectedRevision(),
                read(message.getHeldList()),
                change(message));
    }

    private static MirrorChange change(Proto.ChangeMirror m) {
        return switch (m.getChangeCase()) {
            case CONFIGURE -> new MirrorChange.Configure(read(m.getConfigure()));
            case SET_VOLUMES -> new MirrorChange.SetVolumes(read(m.getSetVolumes()));
            case ADD_COPY ->
                    new MirrorChange.AddCopy(
                            uuid(m.getAddCopy().getKey()),
                            NestedCommands.read(m.getAddCopy().getCreation()));
            case TAKE_POINT ->
                    new MirrorChange.TakePoint(
                            uuid(m.getTakePoint().getId()), m.getTakePoint().getMillis());
            case ACKNOWLEDGE ->
                    new MirrorChange.Acknowledge(
                            optional(
                                    m.getAcknowledge().hasPoint(),
                                    uuid(m.getAcknowledge().getPoint())));
            case BEGIN -> begin(m.getBegin());
            case PROGRESS ->
                    new MirrorChange.Progress(
                            uuid(m.getProgress().getStream()),
                            read(m.getProgress().getDone()),
                            m.getProgress().getReceived());
            case FINISH ->
                    new MirrorChange.Finish(
                            uuid(m.getFinish().getStream()), m.getFinish().getReceived());
            case DEMOTE ->
                    new MirrorChange.Demote(uuid(m.getDemote().getId()), m.getDemote().getMillis());
            case RELEASE -> new MirrorChange.Release();
            case FOLLOW -> new MirrorChange.Follow();
            case PROMOTE -> new MirrorChange.Promote(read(m.getPromote()));
            case RESYNC ->
                    new MirrorChange.Resync(uuid(m.getResync().getId()), m.getResync().getMillis());
            case REHEARSE -> new MirrorChange.Rehearse(m.getRehearse());
            case NOTE -> new MirrorChange.Note(read(m.getNote()));
            case VERIFY -> new MirrorChange.Verify(read(m.getVerify()));
            case DELETE -> new MirrorChange.Delete(read(m.getDelete()));
            case BEGIN_WITH ->
                    new MirrorChange.BeginWith(
                            begin(m.getBeginWith().getBegin()),
                            ProtoMirrorExtrasCodec.read(m.getBeginWith().getIncoming()));
            case STALL -> new MirrorChange.Stall(uuid(m.getStall()));
            case SUPERSEDE -> new MirrorChange.Supersede(uuid(m.getSupersede()));
            case OBSERVE -> new MirrorChange.Observe(ProtoMirrorExtrasCodec.read(m.getObserve()));
            case SET_SNAPSHOTS -> new MirrorChange.SetSnapshots(m.getSetSnapshots());
            case ALIGN_SNAPSHOTS -> ProtoMirrorExtrasCodec.read(m.getAlignSnapshots());
            case SET_POOL -> new MirrorChange.SetPool(m.getSetPool());
            case ACCEPT -> new MirrorChange.Accept();
            case CHANGE_NOT_SET ->
                    throw new WireFormatException("a mirror's change without a kind");
        };
    }
}
