package io.ashlar.metadata.wire;

import com.google.protobuf.ByteString;
import io.ashlar.common.NodeId;
import io.ashlar.common.VolumeId;
import io.ashlar.common.crypt.KeyId;
import io.ashlar.common.crypt.Sealed;
import io.ashlar.common.data.Payload;
import io.ashlar.common.data.WireFormatException;
import io.ashlar.metadata.backups.BackupBook;
import io.ashlar.metadata.backups.BackupCommand;
import io.ashlar.metadata.backups.BackupPolicy;
import io.ashlar.metadata.backups.BackupRepository;
import io.ashlar.metadata.backups.BackupSelection;
import io.ashlar.metadata.backups.BackupStatus;
import io.ashlar.metadata.backups.ExternalBase;
import io.ashlar.metadata.model.Command;
import io.ashlar.metadata.model.JobStamp;
import io.ashlar.metadata.state.ControlState;
import io.ashlar.metadata.wire.proto.Proto;
import java.util.Collections;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/** The messages of {@code control.proto} about backups and external bases. */
final class ProtoBackupCodec {
    private ProtoBackupCodec() {}

    static void write(Proto.State.Builder message, BackupBook book) {
        book.repositories()
                .values()
                .forEach(each -> message.addBackupRepositories(toMessage(each)));
        for (BackupPolicy policy : book.policies().values()) {
            message.addBackupPolicies(
                    toMessage(policy.name(), policy.volumes(), policy.settings())
                            .setStatus(ProtoBackupStatusCodec.toMessage(policy.status()))
                            .setRevision(policy.revision()));
        }
        book.bases()
                .forEach((volume, base) ->
                        message.addExternalBases(toMessage(base).setVolume(volume.value())));
    }

    static BackupBook read(Proto.State message, ControlState state) {
        SortedMap<String, BackupRepository> repositories = new TreeMap<>();
        message.getBackupRepositoriesList()
                .forEach(each -> repositories.put(each.getName(), repository(each)));
        SortedMap<String, BackupPolicy> policies = new TreeMap<>();
        for (Proto.BackupPolicy each : message.getBackupPoliciesList()) {
            BackupStatus status = ProtoBackupStatusCodec.read(each.getStatus());
            policies.put(
                    each.getName(),
                    new BackupPolicy(
                            each.getName(),
                            volumes(each),
                            settings(each),
                            status,
                            each.getRevision()));
        }
        SortedMap<VolumeId, ExternalBase> bases = new TreeMap<>();
        message.getExternalBasesList()
                .forEach(each -> bases.put(new VolumeId(each.getVolume()), base(each)));
        if (!state.volumes().keySet().containsAll(bases.keySet())) {
            throw new WireFormatException("the base of a missing volume");
        }
        return new BackupBook(
                Collections.unmodifiableSortedMap(repositories),
                Collections.unmodifiableSortedMap(policies),
                Collections.unmodifiableSortedMap(bases));
    }

    // ---- repositories

    static Proto.SetBackupRepository.Builder toMessage(BackupCommand.SetBackupRepository command) {
        var message =
                Proto.SetBackupRepository.newBuilder()
                        .setRepository(toMessage(command.repository()));
        command.expected().ifPresent(expected -> message.setExpected(toMessage(expected)));
        return message;
    }

    static Command read(Proto.SetBackupRepository message) {
        return new BackupCommand.SetBackupRepository(
                repository(message.getRepository()),
                message.hasExpected()
                        ? Optional.of(sealed(message.getExpected()))
                        : Optional.empty());
    }

    private static Proto.BackupRepository.Builder toMessage(BackupRepository repository) {
        return Proto.BackupRepository.newBuilder()
                .setName(repository.name())
                .setUrl(repository.url())
                .setEndpoint(repository.endpoint())
                .setRegion(repository.region())
                .setAccessKeyId(repository.accessKeyId())
                .setCaCertificates(repository.caCertificates())
                .setSecrets(toMessage(repository.secrets()))
                .setHasSessionToken(repository.options().hasSessionToken())
                .setUsesCredentialChain(repository.options().usesCredentialChain())
                .setUsesVirtualHost(repository.options().usesVirtualHost())
                .setObjectLockSeconds(repository.options().objectLockSeconds())
                .setAsOfMillis(repository.options().asOfMillis());
    }

    private static BackupRepository repository(Proto.BackupRepository message) {
        return new BackupRepository(
                message.getName(),
                message.getUrl(),
                message.getEndpoint(),
                message.getRegion(),
                message.getAccessKeyId(),
                message.getCaCertificates(),
                sealed(message.getSecrets()),
                new BackupRepository.Options(
                        message.getHasSessionToken(),
                        message.getUsesCredentialChain(),
                        message.getUsesVirtualHost(),
                        message.getObjectLockSeconds(),
                        message.getAsOfMillis()));
    }

    static Proto.Sealed.Builder toMessage(Sealed sealed) {
        return Proto.Sealed.newBuilder()
                .setKey(sealed.key().value())
                .setBox(ByteString.copyFrom(sealed.box().toByteArray()));
    }

    static Sealed sealed(Proto.Sealed message) {
        return new Sealed(new KeyId(message.getKey()), Payload.of(message.getBox().toByteArray()));
    }

    // ---- policies

    static Proto.SetBackupPolicy.Builder toMessage(BackupCommand.SetBackupPolicy command) {
        return Proto.SetBackupPolicy.newBuilder()
                .setPolicy(toMessage(command.name(), command.volumes(), command.settings()))
                .setSeries(ProtoVolumeCodec.toMessage(command.series()))
                .setMillis(command.millis());
    }

    static Command read(Proto.SetBackupPolicy message) {
        Proto.BackupPolicy policy = message.getPolicy();
        return new BackupCommand.SetBackupPolicy(
                policy.getName(),
                volumes(policy),
                settings(policy),
                ProtoVolumeCodec.uuid(message.getSeries()),
                message.getMillis());
    }

    private static Proto.BackupPolicy.Builder toMessage(
            String name, SortedSet<VolumeId> volumes, BackupPolicy.Settings settings) {
        return Proto.BackupPolicy.newBuilder()
                .setName(name)
                .addAllVolumes(volumes.stream().map(VolumeId::value).toList())
                .setRepository(settings.repository())
                .setEverySeconds(settings.everySeconds())
                .setAtSeconds(settings.atSeconds())
                .setKeepLast(settings.keep().last())
                .setKeepDaily(settings.keep().daily())
                .setKeepWeekly(settings.keep().weekly())
                .setKeepMonthly(settings.keep().monthly())
                .setBytesPerSecond(settings.bytesPerSecond())
                .setVerifySeconds(settings.verifySeconds())
                .addAllLabels(settings.selection().labels())
                .setProject(settings.selection().project())
                .addAllDeletedNames(settings.selection().deletedNames())
                .addAllFormerNames(settings.selection().formerNames());
    }

    private static SortedSet<VolumeId> volumes(Proto.BackupPolicy message) {
        return Collections.unmodifiableSortedSet(
                new TreeSet<>(message.getVolumesList().stream().map(VolumeId::new).toList()));
    }

    private static BackupPolicy.Settings settings(Proto.BackupPolicy message) {
        return new BackupPolicy.Settings(
                message.getRepository(),
                message.getEverySeconds(),
                message.getAtSeconds(),
                new BackupPolicy.Keep(
                        message.getKeepLast(),
                        message.getKeepDaily(),
                        message.getKeepWeekly(),
                        message.getKeepMonthly()),
                message.getBytesPerSecond(),
                message.getVerifySeconds(),
                BackupSelection.of(message.getLabelsList(), message.getProject())
                        .withNames(
                                new TreeSet<>(message.getDeletedNamesList()),
                                new TreeSet<>(message.getFormerNamesList())));
    }

    // ---- bases

    static Proto.CreateWithBase.Builder toMessage(BackupCommand.CreateWithBase command) {
        return Proto.CreateWithBase.newBuilder()
                .setCreation(NestedCommands.write(command.creation()))
                .setBase(toMessage(command.base()))
                .setNode(command.stamp().node().value())
                .setMillis(command.stamp().millis())
                .setIsByOperator(command.stamp().byOperator());
    }

    static Command read(Proto.CreateWithBase message) {
        return new BackupCommand.CreateWithBase(
                NestedCommands.read(message.getCreation()),
                base(message.getBase()),
                new JobStamp(
                        new NodeId(message.getNode()),
                        message.getMillis(),
                        message.getIsByOperator()));
    }

    private static Proto.ExternalBase.Builder toMessage(ExternalBase base) {
        var message = Proto.ExternalBase.newBuilder().setBytes(base.bytes());
        switch (base) {
            case ExternalBase.OfNbd nbd -> message.setNbdUrl(nbd.url());
            case ExternalBase.OfBackup backup ->
                    message.getBackupBuilder()
                            .setRepository(backup.repository())
                            .setSeries(ProtoVolumeCodec.toMessage(backup.series()))
                            .setRun(backup.run())
                            .setVolume(backup.volume());
        }
        return message;
    }

    private static ExternalBase base(Proto.ExternalBase message) {
        Proto.BackupVolume backup = message.getBackup();
        return switch (message.getSourceCase()) {
            case NBD_URL -> new ExternalBase.OfNbd(message.getNbdUrl(), message.getBytes());
            case BACKUP ->
                    new ExternalBase.OfBackup(
                            backup.getRepository(),
                            ProtoVolumeCodec.uuid(backup.getSeries()),
                            backup.getRun(),
                            backup.getVolume(),
                            message.getBytes());
            case SOURCE_NOT_SET -> throw new WireFormatException("a base without a source");
        };
    }
}
