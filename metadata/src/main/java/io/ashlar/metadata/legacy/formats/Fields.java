package io.ashlar.metadata.legacy.formats;

import io.ashlar.codegen.Variants;
import io.ashlar.codegen.Variants.Tag;
import io.ashlar.common.DeviceId;
import io.ashlar.common.NodeId;
import io.ashlar.common.PgId;
import io.ashlar.common.ProcessId;
import io.ashlar.common.VolumeId;
import io.ashlar.common.crypt.ChapSecrets;
import io.ashlar.common.crypt.Secret;
import io.ashlar.common.data.Wire;
import io.ashlar.common.data.WireFormatException;
import io.ashlar.metadata.cluster.ClusterCommand.ReconfigureGroup.Change;
import io.ashlar.metadata.cluster.Member;
import io.ashlar.metadata.cluster.NodeRecord;
import io.ashlar.metadata.cluster.NodeRecord.AdminState;
import io.ashlar.metadata.hosts.Mapping;
import io.ashlar.metadata.model.Limits;
import io.ashlar.metadata.volumes.VolumeRecord;
import io.netty.buffer.ByteBuf;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;

/** Fields that several formats share. */
final class Fields {
    /**
     * Bytes of any text. Above what commands allow, so that a bad name is rejected with a message
     * rather than treated as corruption.
     */
    static final int TEXT_BYTES_MAX = 1024;

    private static final int UUID_BYTES = 16;
    private static final int NODE_BYTES = 2;
    private static final int NO_CHAP = 0;
    private static final int ONE_WAY = 1;
    private static final int MUTUAL = 2;

    private static final List<AdminState> ADMIN_STATES =
            List.of(AdminState.ACTIVE, AdminState.CORDONED, AdminState.DRAINING);

    private Fields() {}

    /**
     * @throws IllegalArgumentException if the text is too long for any format
     */
    static void writeText(ByteBuf out, String text) {
        int start = out.writerIndex();
        Wire.writeString(out, text);
        io.ashlar.common.Check.argument(
                out.writerIndex() - start - 2 <= TEXT_BYTES_MAX,
                "text of more than %s bytes",
                TEXT_BYTES_MAX);
    }

    static String readText(ByteBuf in) {
        return Wire.readString(in, TEXT_BYTES_MAX);
    }

    /**
     * The size of a collection of the control state. Only the remaining bytes limit it: a node must
     * load any state that it could save, also one that older rules or a recovery have let grow past
     * a limit.
     */
    static int readStateCount(ByteBuf in, int elementBytesMin) {
        return Wire.readCount(in, Integer.MAX_VALUE, elementBytesMin);
    }

    static void writeNode(ByteBuf out, NodeId node) {
        out.writeShort(node.value());
    }

    static NodeId readNode(ByteBuf in) {
        return new NodeId(Wire.readShort(in));
    }

    static void writeNodes(ByteBuf out, SortedSet<NodeId> nodes) {
        out.writeInt(nodes.size());
        nodes.forEach(node -> writeNode(out, node));
    }

    static SortedSet<NodeId> readNodes(ByteBuf in) {
        int count = Wire.readCount(in, Limits.NODES_MAX, NODE_BYTES);
        TreeSet<NodeId> nodes = new TreeSet<>();
        for (int i = 0; i < count; i++) {
            addNew(nodes, readNode(in));
        }
        return nodes;
    }

    static void writeProcess(ByteBuf out, ProcessId process) {
        writeNode(out, process.node());
        out.writeLong(process.incarnation());
    }

    static ProcessId readProcess(ByteBuf in) {
        return new ProcessId(readNode(in), Wire.readLong(in));
    }

    static void writePg(ByteBuf out, PgId pg) {
        out.writeInt(pg.pool()).writeInt(pg.index());
    }

    static PgId readPg(ByteBuf in) {
        return new PgId(Wire.readInt(in), Wire.readInt(in));
    }

    static void writeVolume(ByteBuf out, VolumeId volume) {
        out.writeLong(volume.value());
    }

    static VolumeId readVolume(ByteBuf in) {
        return new VolumeId(Wire.readLong(in));
    }

    static void writeMember(ByteBuf out, Member member) {
        writeProcess(out, member.process());
        Wire.writeUuid(out, member.bootId());
        Wire.writeUuid(out, member.device().value());
    }

    static Member readMember(ByteBuf in) {
        ProcessId process = readProcess(in);
        return new Member(
                process.node(),
                process.incarnation(),
                Wire.readUuid(in),
                new DeviceId(Wire.readUuid(in)));
    }

    static void writeChange(ByteBuf out, Change change) {
        ChangeVariants.write(out, change);
    }

    @Variants(
            of = Change.class,
            name = "change of a group, kind",
            values = {Fields.class},
            table = {
                @Tag(code = 1, type = Change.Remove.class),
                @Tag(code = 2, type = Change.Add.class),
                @Tag(code = 3, type = Change.Petition.class),
                @Tag(code = 4, type = Change.Lead.class),
                @Tag(code = 5, type = Change.HandOver.class),
                @Tag(code = 6, type = Change.LeadAlone.class)
            })
    static Change readChange(ByteBuf in) {
        return ChangeVariants.read(Wire.readByte(in), in);
    }

    static void writeWeight(ByteBuf out, OptionalInt weight) {
        out.writeBoolean(weight.isPresent());
        weight.ifPresent(out::writeInt);
    }

    static OptionalInt readWeight(ByteBuf in) {
        return Wire.readBoolean(in) ? OptionalInt.of(Wire.readInt(in)) : OptionalInt.empty();
    }

    static void writeMapping(ByteBuf out, Mapping mapping) {
        writeText(out, mapping.host());
        out.writeLong(mapping.volume().value()).writeInt(mapping.lun());
    }

    static Mapping readMapping(ByteBuf in) {
        return new Mapping(readText(in), readVolume(in), Wire.readInt(in));
    }

    /** One byte: no secrets, the host's, or both; then each secret, with a length of two bytes. */
    static void writeChap(ByteBuf out, Optional<ChapSecrets> chap) {
        if (chap.isEmpty()) {
            out.writeByte(NO_CHAP);
            return;
        }
        Optional<Secret> target = chap.get().target();
        out.writeByte(target.isPresent() ? MUTUAL : ONE_WAY);
        writeSecret(out, chap.get().initiator());
        target.ifPresent(secret -> writeSecret(out, secret));
    }

    static Optional<ChapSecrets> readChap(ByteBuf in) {
        int code = Wire.readByte(in);
        return switch (code) {
            case NO_CHAP -> Optional.empty();
            case ONE_WAY -> Optional.of(new ChapSecrets(readSecret(in), Optional.empty()));
            case MUTUAL ->
                    Optional.of(new ChapSecrets(readSecret(in), Optional.of(readSecret(in))));
            default -> throw unknown("kind of CHAP", code);
        };
    }

    static void writeSecret(ByteBuf out, Secret secret) {
        io.ashlar.common.Check.argument(
                secret.length() <= TEXT_BYTES_MAX, "secret of more than %s bytes", TEXT_BYTES_MAX);
        out.writeShort(secret.length()).writeBytes(secret.reveal());
    }

    static Secret readSecret(ByteBuf in) {
        int length = Wire.readShort(in);
        if (length > TEXT_BYTES_MAX) {
            throw new WireFormatException(
                    "secret of " + length + " bytes, limit " + TEXT_BYTES_MAX);
        }
        Wire.need(in, length);
        byte[] bytes = new byte[length];
        in.readBytes(bytes);
        return Secret.of(bytes);
    }

    static void writeAdminState(ByteBuf out, AdminState state) {
        writeCode(out, ADMIN_STATES, state);
    }

    static AdminState readAdminState(ByteBuf in) {
        return readCode(in, ADMIN_STATES, "admin state");
    }

    static void writeNodeRecord(ByteBuf out, NodeRecord node) {
        writeProcess(out, node.process());
        Wire.writeUuid(out, node.bootId());
        writeText(out, node.configuredDomain());
        writeText(out, node.addresses().iscsi());
        writeText(out, node.addresses().data());
        writeText(out, node.addresses().liveness());
        writeText(out, node.addresses().raft());
        writeText(out, node.addresses().api());
        out.writeInt(node.deviceBytes().size());
        node.deviceBytes()
                .forEach((device, bytes) -> {
                    Wire.writeUuid(out, device.value());
                    out.writeLong(bytes);
                });
        writeAdminState(out, node.adminState());
        out.writeInt(node.settings().weight());
        writeText(out, node.settings().failureDomain());
        out.writeBoolean(node.settings().heir().isPresent());
        node.settings().heir().ifPresent(heir -> writeNode(out, heir));
    }

    static NodeRecord readNodeRecord(ByteBuf in) {
        ProcessId process = readProcess(in);
        var bootId = Wire.readUuid(in);
        String failureDomain = readText(in);
        NodeRecord.Addresses addresses =
                new NodeRecord.Addresses(
                        readText(in), readText(in), readText(in), readText(in), readText(in));
        int count = Wire.readCount(in, DEVICES_MAX, UUID_BYTES + Long.BYTES);
        LinkedHashMap<DeviceId, Long> devices = new LinkedHashMap<>();
        for (int i = 0; i < count; i++) {
            DeviceId device = new DeviceId(Wire.readUuid(in));
            if (devices.put(device, Wire.readLong(in)) != null) {
                throw new WireFormatException(device + " is there twice");
            }
        }
        return new NodeRecord(
                process.node(),
                process.incarnation(),
                bootId,
                failureDomain,
                addresses,
                devices,
                readAdminState(in),
                new NodeRecord.Settings(
                        Wire.readInt(in),
                        readText(in),
                        Wire.readBoolean(in) ? Optional.of(readNode(in)) : Optional.empty()));
    }

    /** Writes a constant as its position in {@code all}, from 1. */
    static <T> void writeCode(ByteBuf out, List<T> all, T constant) {
        out.writeByte(all.indexOf(constant) + 1);
    }

    static <T> T readCode(ByteBuf in, List<T> all, String what) {
        int code = Wire.readByte(in);
        if (code < 1 || code > all.size()) {
            throw unknown(what, code);
        }
        return all.get(code - 1);
    }

    /** Writes a count of 4 bytes, and each element. */
    static <T> void writeAll(ByteBuf out, Collection<T> all, Consumer<T> writer) {
        out.writeInt(all.size());
        all.forEach(writer);
    }

    /** The counterpart of {@link #amendVolumes}. */
    static void writeVolumes(
            ByteBuf out,
            Collection<VolumeRecord> volumes,
            Predicate<VolumeRecord> hasIt,
            Consumer<VolumeRecord> writer) {
        List<VolumeRecord> some = volumes.stream().filter(hasIt).toList();
        out.writeInt(some.size());
        for (VolumeRecord volume : some) {
            writeVolume(out, volume.id());
            writer.accept(volume);
        }
    }

    /** Reads a count of the control state, and that many elements. */
    static <T> List<T> readAll(ByteBuf in, Supplier<T> element) {
        List<T> all = new ArrayList<>();
        for (int i = readStateCount(in, 1); i > 0; i--) {
            all.add(element.get());
        }
        return all;
    }

    /** Reads a count of volumes, and changes each by what follows its id. */
    static void amendVolumes(
            ByteBuf in,
            Map<VolumeId, VolumeRecord> volumes,
            String what,
            Predicate<VolumeRecord> hasIt,
            UnaryOperator<VolumeRecord> reader) {
        for (int i = readStateCount(in, Long.BYTES); i > 0; i--) {
            VolumeId id = readVolume(in);
            VolumeRecord volume = volumes.get(id);
            if (volume == null || hasIt.test(volume)) {
                throw new WireFormatException(what + " of " + id + ", which is not there");
            }
            volumes.put(id, reader.apply(volume));
        }
    }

    /** Reads a count of the control state, and that many keys, each followed by its value. */
    static <K, V> TreeMap<K, V> readMap(
            ByteBuf in, int entryBytesMin, Function<ByteBuf, K> key, Function<ByteBuf, V> value) {
        TreeMap<K, V> map = new TreeMap<>();
        for (int i = readStateCount(in, entryBytesMin); i > 0; i--) {
            putNew(map, key.apply(in), value.apply(in));
        }
        return map;
    }

    /** Like {@link #readMap}, for values that contain their keys. */
    static <K, V> TreeMap<K, V> readKeyed(
            ByteBuf in, int valueBytesMin, Function<ByteBuf, V> reader, Function<V, K> key) {
        TreeMap<K, V> map = new TreeMap<>();
        for (int i = readStateCount(in, valueBytesMin); i > 0; i--) {
            V value = reader.apply(in);
            putNew(map, key.apply(value), value);
        }
        return map;
    }

    /** As for texts: a list too long is rejected by the state machine, one far too long refused. */
    private static final int DEVICES_MAX = 16 * Limits.DEVICES_PER_NODE_MAX;

    /**
     * For sets and maps: a duplicate means corruption, and would not re-encode to the same bytes.
     */
    static <T> void addNew(java.util.Set<T> set, T element) {
        if (!set.add(element)) {
            throw new WireFormatException(element + " is there twice");
        }
    }

    static WireFormatException unknown(String what, int code) {
        return new WireFormatException(
                what + " " + code + " was written by a newer Ashlar: upgrade this node");
    }

    static <K, V> void putNew(Map<K, V> map, K key, V value) {
        if (map.putIfAbsent(key, value) != null) {
            throw new WireFormatException(key + " is there twice");
        }
    }
}
