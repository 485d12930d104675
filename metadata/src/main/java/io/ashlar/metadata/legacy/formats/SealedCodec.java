package io.ashlar.metadata.legacy.formats;

import io.ashlar.common.VolumeId;
import io.ashlar.common.crypt.KeyId;
import io.ashlar.common.crypt.Sealed;
import io.ashlar.common.crypt.SealedChap;
import io.ashlar.common.crypt.SealedNvmeKeys;
import io.ashlar.common.data.Payload;
import io.ashlar.common.data.Wire;
import io.ashlar.common.data.WireFormatException;
import io.ashlar.metadata.hosts.HostRecord;
import io.ashlar.metadata.volumes.VolumeRecord;
import io.netty.buffer.ByteBuf;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Sealed secrets, within commands and snapshots.
 *
 * <pre>
 * sealed   key id, 8; bytes, 4, and they
 * chap     of the host, sealed; whether there is one of the target, 1; that, sealed
 * hosts    with sealed secrets, 4; then for each: name; chap
 * volumes  that are encrypted, 4; then for each: id, 8; key, sealed
 * NVMe     for the keys of host, controller and TLS: whether there is one, 1; that, sealed
 * hosts    with NVMe keys, 4; then for each: name; NVMe
 * </pre>
 */
final class SealedCodec {
    /** Far above what any secret takes. */
    private static final int BOX_BYTES_MAX = 1024;

    private static final int HOST_BYTES_MIN = 15;

    private SealedCodec() {}

    static void write(ByteBuf out, Sealed sealed) {
        Wire.writePayload(out.writeLong(sealed.key().value()), sealed.box());
    }

    static Sealed read(ByteBuf in) {
        KeyId key = new KeyId(Wire.readLong(in));
        Payload box = Wire.readPayload(in, BOX_BYTES_MAX);
        return new Sealed(key, box);
    }

    static void writeChap(ByteBuf out, SealedChap chap) {
        write(out, chap.initiator());
        writeOptional(out, chap.target());
    }

    static SealedChap readChap(ByteBuf in) {
        Sealed initiator = read(in);
        return new SealedChap(initiator, readOptional(in));
    }

    private static void writeOptional(ByteBuf out, Optional<Sealed> sealed) {
        out.writeBoolean(sealed.isPresent());
        sealed.ifPresent(present -> write(out, present));
    }

    private static Optional<Sealed> readOptional(ByteBuf in) {
        return Wire.readBoolean(in) ? Optional.of(read(in)) : Optional.empty();
    }

    static void writeNvmeKeys(ByteBuf out, SealedNvmeKeys keys) {
        writeOptional(out, keys.host());
        writeOptional(out, keys.controller());
        writeOptional(out, keys.tls());
    }

    static SealedNvmeKeys readNvmeKeys(ByteBuf in) {
        return new SealedNvmeKeys(readOptional(in), readOptional(in), readOptional(in));
    }

    static void writeNvmeHosts(ByteBuf out, Collection<HostRecord> hosts) {
        List<HostRecord> some = hosts.stream().filter(h -> !h.nvme().isEmpty()).toList();
        out.writeInt(some.size());
        for (HostRecord host : some) {
            Fields.writeText(out, host.name());
            writeNvmeKeys(out, host.nvme());
        }
    }

    /** Gives the hosts their NVMe keys. */
    static void readNvmeHosts(ByteBuf in, Map<String, HostRecord> hosts) {
        for (int i = Fields.readStateCount(in, HOST_BYTES_MIN); i > 0; i--) {
            String name = Fields.readText(in);
            SealedNvmeKeys keys = readNvmeKeys(in);
            HostRecord host = hosts.get(name);
            if (host == null || !host.nvme().isEmpty() || keys.isEmpty()) {
                throw new WireFormatException("NVMe keys of host " + name + ", which has none");
            }
            hosts.put(name, host.with(keys));
        }
    }

    static void writeHosts(ByteBuf out, Collection<HostRecord> hosts) {
        List<HostRecord> some = hosts.stream().filter(h -> h.sealed().isPresent()).toList();
        out.writeInt(some.size());
        for (HostRecord host : some) {
            Fields.writeText(out, host.name());
            writeChap(out, host.sealed().orElseThrow());
        }
    }

    /** Adds the CHAP secrets to {@code hosts}. */
    static void readHosts(ByteBuf in, Map<String, HostRecord> hosts) {
        for (int i = Fields.readStateCount(in, HOST_BYTES_MIN); i > 0; i--) {
            String name = Fields.readText(in);
            SealedChap chap = readChap(in);
            HostRecord host = hosts.get(name);
            if (host == null || host.hasSecrets()) {
                throw new WireFormatException("secrets of host " + name + ", which has none");
            }
            hosts.put(name, host.with(chap));
        }
    }

    static void writeVolumes(ByteBuf out, Collection<VolumeRecord> volumes) {
        Fields.writeVolumes(
                out, volumes, v -> v.key().isPresent(), v -> write(out, v.key().orElseThrow()));
    }

    /** Adds the keys to {@code volumes}. */
    static void readVolumes(ByteBuf in, Map<VolumeId, VolumeRecord> volumes) {
        Fields.amendVolumes(in, volumes, "a key", v -> v.key().isPresent(), v -> v.with(read(in)));
    }
}
