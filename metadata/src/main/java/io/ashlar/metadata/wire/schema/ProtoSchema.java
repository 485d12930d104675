package io.ashlar.metadata.wire.schema;

import com.google.protobuf.ByteString;
import io.ashlar.codegen.ProtoMapping;
import io.ashlar.codegen.ProtoMapping.Fields;
import io.ashlar.codegen.ProtoMapping.Root;
import io.ashlar.common.DeviceId;
import io.ashlar.common.LayerSpan;
import io.ashlar.common.NodeId;
import io.ashlar.common.PgId;
import io.ashlar.common.ProcessId;
import io.ashlar.common.VolumeId;
import io.ashlar.common.crypt.Secret;
import io.ashlar.common.data.DeviceClass;
import io.ashlar.common.data.Payload;
import io.ashlar.common.data.WireFormatException;
import io.ashlar.metadata.access.AccessCommand;
import io.ashlar.metadata.access.Role;
import io.ashlar.metadata.backups.BackupCommand;
import io.ashlar.metadata.backups.ExternalBase;
import io.ashlar.metadata.cluster.ClusterCommand;
import io.ashlar.metadata.cluster.GroupDamage;
import io.ashlar.metadata.cluster.GroupSet;
import io.ashlar.metadata.cluster.NodeTraits;
import io.ashlar.metadata.health.HealthCommand;
import io.ashlar.metadata.hosts.HostCommand;
import io.ashlar.metadata.hosts.MappingTarget;
import io.ashlar.metadata.jobs.JobCommand;
import io.ashlar.metadata.locks.LockCommand;
import io.ashlar.metadata.mirrors.Mirror;
import io.ashlar.metadata.mirrors.MirrorBook;
import io.ashlar.metadata.mirrors.MirrorCommand;
import io.ashlar.metadata.mirrors.MirrorPeer;
import io.ashlar.metadata.model.Command;
import io.ashlar.metadata.model.FailoverMode;
import io.ashlar.metadata.model.SessionImage;
import io.ashlar.metadata.projects.ProjectCommand;
import io.ashlar.metadata.snapshots.SnapshotCommand;
import io.ashlar.metadata.state.ControlState;
import io.ashlar.metadata.state.Hold;
import io.ashlar.metadata.volumes.VolumeCommand;
import io.ashlar.metadata.wire.proto.Proto;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.SequencedMap;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;

/**
 * Maps the records of commands and of the control state to the messages of {@code control.proto};
 * the compiler derives {@code ProtoMapper} from it. A new record whose components are named like
 * its message's fields needs nothing here. The exceptions and adapters are for the released
 * messages that differ from their records.
 */
@ProtoMapping(
        roots = {
            @Root(
                    type = Command.class,
                    message = Proto.Command.class,
                    cases = {
                        AccessCommand.class,
                        BackupCommand.class,
                        ClusterCommand.class,
                        HealthCommand.class,
                        HostCommand.class,
                        JobCommand.class,
                        LockCommand.class,
                        MirrorCommand.class,
                        ProjectCommand.class,
                        SnapshotCommand.class,
                        VolumeCommand.class
                    }),
            @Root(type = ControlState.class, message = Proto.ControlState.class),
            @Root(type = SessionImage.class, message = Proto.Sessions.class)
        },
        exceptions = {
            @Fields(of = Proto.Command.class, unused = "set_locking_schedule"),
            @Fields(
                    of = {
                        Proto.DrainDevice.class,
                        Proto.MoveReplica.class,
                        Proto.DeviceClass.class,
                        Proto.FragmentTarget.class,
                        Proto.Seal.class
                    },
                    renamed = {"node=device.node", "device=device.device"}),
            @Fields(of = Proto.DeviceClass.class, renamed = "deviceClass=name"),
            @Fields(
                    of = Proto.WithLayout.class,
                    renamed = {"create=change", "replicas=change"}),
            @Fields(of = Proto.PoolLayout.class, unused = "pool"),
            @Fields(of = Proto.ReportStripes.class, renamed = "round=revision"),
            @Fields(of = Proto.ScrubMark.class, renamed = "deepCursor=cursor"),
            @Fields(
                    of = Proto.MapWithMode.class,
                    renamed = {"inner.key=target", "key=volume"},
                    unused = "avoids_freed_luns"),
            @Fields(of = Proto.MapSnapshot.class, renamed = "owner.node=owner"),
            @Fields(
                    of = Proto.Project.class,
                    renamed = {
                        "project=name",
                        "bytes=bytes_max",
                        "volumes=volumes_max",
                        "snapshots=snapshots_max",
                        "hosts=hosts_max",
                        "snapshotBytes=snapshot_bytes_max",
                        "lockSeconds=lock_seconds_max"
                    },
                    unsetIf = {
                        "snapshot_bytes_max=io.ashlar.metadata.projects.ProjectAmounts.UNLIMITED",
                        "lock_seconds_max=io.ashlar.metadata.projects.ProjectAmounts.UNLIMITED"
                    },
                    unused = "index"),
            @Fields(of = Proto.ClusterEvent.class, renamed = "isCritical=critical"),
            @Fields(
                    of = Proto.SetBackupPolicy.class,
                    renamed = {
                        "name=policy.name",
                        "volumes=policy.volumes",
                        "settings=policy.settings"
                    },
                    unused = {"policy.status", "policy.revision"}),
            @Fields(
                    of = Proto.AmendBackupPolicy.class,
                    renamed = {
                        "name=policy.name",
                        "added=policy.volumes",
                        "settings=policy.settings"
                    },
                    unused = {"policy.status", "policy.revision"}),
            @Fields(
                    of = Proto.BackupStatus.class,
                    renamed = {
                        "isOpen=is_verifying",
                        "cursor=verify_cursor",
                        "doneMillis=verified_millis"
                    }),
            @Fields(of = Proto.CreateWithBase.class, renamed = "byOperator=is_by_operator"),
            @Fields(of = Proto.ExternalBase.class, unused = "volume"),
            @Fields(
                    of = Proto.Mirror.class,
                    unsetIf = "extras=io.ashlar.metadata.mirrors.MirrorExtras.NONE"),
            @Fields(of = Proto.VolumeValue.class, renamed = "offset=value"),
            @Fields(
                    of = {Proto.MirrorProgress.class, Proto.FinishMirrorTransfer.class},
                    renamed = "bytes=received"),
            @Fields(of = Proto.WithLock.class, renamed = "snapshots=change"),
            @Fields(
                    of = Proto.PendingChange.class,
                    renamed = "millis=due.wall_millis",
                    unused = {"id", "description", "due.clock_millis"}),
            @Fields(
                    of = Proto.ReleaseVote.class,
                    renamed = "millis=end.wall_millis",
                    unused = "end.clock_millis"),
            @Fields(of = Proto.VolumeDeadline.class, renamed = "value=deadline", unused = "layer")
        })
public final class ProtoSchema {
    /** Of commands within commands. */
    private static final int DEPTH_MAX = 12;

    private ProtoSchema() {}

    public static ByteString write(Command command) {
        return ProtoMapper.writeCommand(command).toByteString();
    }

    public static <T extends Command> T read(ByteString bytes, Class<T> type) {
        return NestedCommands.read(type, DEPTH_MAX, () -> ProtoCodec.command(bytes.toByteArray()));
    }

    public static ByteString write(Payload payload) {
        return ByteString.copyFrom(payload.toByteArray());
    }

    public static Payload readPayload(ByteString bytes) {
        return Payload.of(bytes.toByteArray());
    }

    public static ByteString write(Secret secret) {
        return ByteString.copyFrom(secret.reveal());
    }

    public static Secret readSecret(ByteString bytes) {
        return Secret.of(bytes.toByteArray());
    }

    public static long write(Duration duration) {
        return duration.toMillis();
    }

    public static Duration readDuration(long millis) {
        return Duration.ofMillis(millis);
    }

    public static String write(Role role) {
        return role.label();
    }

    public static Role readRole(String label) {
        return Role.named(label).orElseThrow(() -> unknown("role"));
    }

    public static String write(FailoverMode mode) {
        return mode.label();
    }

    public static FailoverMode readFailover(String label) {
        return FailoverMode.ofLabel(label).orElseThrow(() -> unknown("failover setting"));
    }

    public static String write(DeviceClass deviceClass) {
        return deviceClass.text();
    }

    public static DeviceClass readDeviceClass(String text) {
        return DeviceClass.named(text)
                .filter(named -> named.text().equals(text))
                .orElseThrow(() -> unknown("device class"));
    }

    private static WireFormatException unknown(String what) {
        return new WireFormatException("an unknown " + what);
    }

    public record Uuid(long high, long low) {}

    public static Uuid write(UUID id) {
        return new Uuid(id.getMostSignificantBits(), id.getLeastSignificantBits());
    }

    public static UUID read(Uuid id) {
        return new UUID(id.high, id.low);
    }

    public record Group(int pool, int group) {}

    public static Group write(PgId id) {
        return new Group(id.pool(), id.index());
    }

    public static PgId read(Group id) {
        return new PgId(id.pool, id.group);
    }

    public record OptionalNumber(Optional<Integer> value) {}

    public static OptionalNumber write(OptionalInt number) {
        return new OptionalNumber(number.stream().boxed().findAny());
    }

    public static OptionalInt read(OptionalNumber number) {
        return number.value.map(OptionalInt::of).orElseGet(OptionalInt::empty);
    }

    public record Groups(SortedMap<Integer, Payload> value) {}

    public static Groups write(GroupSet groups) {
        SortedMap<Integer, Payload> pools = new TreeMap<>();
        groups.forEachPool((pool, bits) -> pools.put(pool, Payload.of(bits)));
        return new Groups(pools);
    }

    public static GroupSet read(Groups groups) {
        var pools =
                ProtoFields.list(
                        groups.value.entrySet(),
                        each -> Map.entry(each.getKey(), each.getValue().toByteArray()));
        return Optional.ofNullable(GroupSet.ofPools(pools))
                .orElseThrow(() -> unknown("set of groups"));
    }

    public record Disks(List<Disk> value) {}

    public record Disk(DeviceId device, long bytes) {}

    public static Disks write(SequencedMap<DeviceId, Long> sizes) {
        return new Disks(
                ProtoFields.list(
                        sizes.entrySet(), each -> new Disk(each.getKey(), each.getValue())));
    }

    public static SequencedMap<DeviceId, Long> read(Disks disks) {
        SequencedMap<DeviceId, Long> sizes = new LinkedHashMap<>();
        disks.value.forEach(disk -> sizes.put(disk.device, disk.bytes));
        return sizes;
    }

    public record Holds(SortedSet<Hold> value) {}

    public static Holds write(Set<Hold> holds) {
        return new Holds(new TreeSet<>(holds));
    }

    public static Set<Hold> read(Holds holds) {
        return holds.value;
    }

    public record Mirrors(List<MirrorPeer> peers, List<Mirror> all) {}

    public static Mirrors write(MirrorBook book) {
        return new Mirrors(List.copyOf(book.peers().values()), List.copyOf(book.all().values()));
    }

    public static MirrorBook read(Mirrors mirrors) {
        return MirrorBook.of(mirrors.peers, mirrors.all);
    }

    public record Target(Optional<String> host, Optional<String> group) {}

    public static Target write(MappingTarget target) {
        return new Target(
                Optional.of(target.name()).filter(_ -> target.kind() == MappingTarget.Kind.HOST),
                Optional.of(target.name()).filter(_ -> target.kind() == MappingTarget.Kind.GROUP));
    }

    public static MappingTarget read(Target target) {
        return target.host
                .map(MappingTarget::host)
                .or(() -> target.group.map(MappingTarget::group))
                .orElse(MappingTarget.ANY_HOST);
    }

    public record Base(long bytes, Optional<Backup> backup, Optional<String> nbdUrl) {}

    public record Backup(String repository, UUID series, long run, String volume) {}

    public static Base write(ExternalBase base) {
        return switch (base) {
            case ExternalBase.OfNbd(var url, long bytes) ->
                    new Base(bytes, Optional.empty(), Optional.of(url));
            case ExternalBase.OfBackup(
                            var repository,
                            var series,
                            long run,
                            var volume,
                            long bytes) ->
                    new Base(
                            bytes,
                            Optional.of(new Backup(repository, series, run, volume)),
                            Optional.empty());
        };
    }

    public static ExternalBase read(Base base) {
        if (base.nbdUrl.isPresent()) {
            return new ExternalBase.OfNbd(base.nbdUrl.get(), base.bytes);
        }
        Backup backup = base.backup.orElseThrow(() -> unknown("source of a base"));
        return new ExternalBase.OfBackup(
                backup.repository, backup.series, backup.run, backup.volume, base.bytes);
    }

    public record Traits(
            NodeId node,
            boolean isWitness,
            String site,
            List<ClusterCommand.SetDeviceClass> classes) {
        public static Traits of(NodeId node, NodeTraits traits) {
            return new Traits(
                    node, traits.isWitness(), traits.site(), classesOf(node, traits.classes()));
        }

        public NodeTraits value() {
            return new NodeTraits(isWitness, site, byDevice(classes));
        }
    }

    public static List<ClusterCommand.SetDeviceClass> classesOf(
            NodeId node, SortedMap<DeviceId, DeviceClass> classes) {
        return ProtoFields.list(
                classes.entrySet(),
                each ->
                        new ClusterCommand.SetDeviceClass(
                                node, each.getKey(), Optional.of(each.getValue())));
    }

    public static SortedMap<DeviceId, DeviceClass> byDevice(
            List<ClusterCommand.SetDeviceClass> classes) {
        return ProtoFields.sortedMap(
                classes,
                ClusterCommand.SetDeviceClass::device,
                each -> each.deviceClass().orElseThrow(() -> unknown("device class")));
    }

    public record Description(ClusterCommand.Announce announce, Traits traits) {}

    public static Description write(ClusterCommand.DescribeNode c) {
        return new Description(c.announce(), Traits.of(c.announce().node(), c.traits()));
    }

    public static ClusterCommand.DescribeNode read(Description c) {
        return new ClusterCommand.DescribeNode(c.announce, c.traits.value());
    }

    public record Holders(int pool, ProcessId process, List<Seal> seals) {}

    public record Seal(NodeId node, DeviceId device, long incarnation) {}

    public static Holders write(ClusterCommand.ReportHolders c) {
        return new Holders(
                c.pool(),
                c.process(),
                ProtoFields.list(
                        c.seals().entrySet(),
                        each -> new Seal(c.process().node(), each.getKey(), each.getValue())));
    }

    public static ClusterCommand.ReportHolders read(Holders c) {
        return new ClusterCommand.ReportHolders(
                c.pool, c.process, ProtoFields.sortedMap(c.seals, Seal::device, Seal::incarnation));
    }

    public record DamageReport(Damage damage, long primaryEpoch) {}

    public record Damage(PgId pg, GroupDamage damage) {}

    public static DamageReport write(ClusterCommand.ReportDamage c) {
        return new DamageReport(new Damage(c.pg(), c.damage()), c.primaryEpoch());
    }

    public static ClusterCommand.ReportDamage read(DamageReport c) {
        return new ClusterCommand.ReportDamage(c.damage.pg, c.primaryEpoch, c.damage.damage);
    }

    public record Join(VolumeId volume, int pool, int groups, List<Vacancy> vacancies) {}

    public record Vacancy(long first, long last, long endChunk, int endBlock) {}

    public static Join write(VolumeCommand.JoinSpans c) {
        return new Join(
                c.volume(),
                c.pool(),
                c.groups(),
                ProtoFields.list(
                        c.vacancies(),
                        span ->
                                new Vacancy(
                                        span.first(),
                                        span.last(),
                                        span.endChunk(),
                                        span.endBlock())));
    }

    public static VolumeCommand.JoinSpans read(Join c) {
        return new VolumeCommand.JoinSpans(
                c.volume,
                c.pool,
                c.groups,
                ProtoFields.list(
                        c.vacancies,
                        each ->
                                new LayerSpan(
                                        c.volume,
                                        each.first,
                                        each.last,
                                        each.endChunk,
                                        each.endBlock)));
    }
}
