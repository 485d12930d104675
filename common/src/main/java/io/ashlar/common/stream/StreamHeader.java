package io.ashlar.common.stream;

import io.ashlar.common.Sizes;
import io.ashlar.common.crypt.KeyId;
import io.ashlar.common.crypt.Sealed;
import io.ashlar.common.data.Payload;
import io.ashlar.common.data.Wire;
import io.ashlar.common.data.WireFormatException;
import io.netty.buffer.ByteBuf;
import java.util.Optional;
import java.util.UUID;

/**
 * What a stream contains; the body of its first record.
 *
 * <pre>
 * version 2; stream 16; created 8; volume bytes 8; logical block bytes 4
 * snapshot: id 16, name; volume's name
 * whether there is a base 1; then its id 16, and name
 * in version 2: id of a cluster key 8; the stream's key sealed with that, a length of 2 and bytes
 * </pre>
 *
 * Names are a length of 2 bytes and UTF-8. Unencrypted streams have version 1, sealed ones 2.
 *
 * @param stream a random id, which ensures that a resumed import continues the same stream
 * @param createdMillis since 1970
 * @param volumeBytes the volume's size in this snapshot
 * @param logicalBlockBytes 512 or 4096
 * @param volume its name, for display
 * @param snapshot the snapshot that results from applying the stream
 * @param base the snapshot that the target must already have; empty for a full stream
 * @param key encrypts all following records; empty for an unencrypted stream
 */
public record StreamHeader(
        UUID stream,
        long createdMillis,
        long volumeBytes,
        int logicalBlockBytes,
        String volume,
        Snapshot snapshot,
        Optional<Snapshot> base,
        Optional<Sealed> key) {
    private static final int CLEAR = 1;
    private static final int SEALED = 2;
    private static final int NAME_BYTES_MAX = 255;
    private static final int KEY_BYTES_MAX = 255;

    /**
     * Identifies a snapshot across clusters.
     *
     * @param id of its contents; an import keeps it
     * @param name for display, and for the snapshot that an import creates
     */
    public record Snapshot(UUID id, String name) {}

    /** The header of an unencrypted stream. */
    public StreamHeader(
            UUID stream,
            long createdMillis,
            long volumeBytes,
            int logicalBlockBytes,
            String volume,
            Snapshot snapshot,
            Optional<Snapshot> base) {
        this(
                stream,
                createdMillis,
                volumeBytes,
                logicalBlockBytes,
                volume,
                snapshot,
                base,
                Optional.empty());
    }

    void write(ByteBuf out) {
        Wire.writeUuid(out.writeShort(key.isPresent() ? SEALED : CLEAR), stream);
        out.writeLong(createdMillis).writeLong(volumeBytes).writeInt(logicalBlockBytes);
        write(out, snapshot);
        Wire.writeString(out, volume);
        out.writeBoolean(base.isPresent());
        base.ifPresent(known -> write(out, known));
        key.ifPresent(sealed -> {
            out.writeLong(sealed.key().value());
            out.writeShort(sealed.box().length()).writeBytes(sealed.box().toByteArray());
        });
    }

    private static void write(ByteBuf out, Snapshot snapshot) {
        Wire.writeUuid(out, snapshot.id());
        Wire.writeString(out, snapshot.name());
    }

    static StreamHeader read(ByteBuf in) {
        int version = Wire.readShort(in);
        if (version != CLEAR && version != SEALED) {
            throw new WireFormatException(
                    "it has version "
                            + version
                            + " of the format, and this 'ashlar' knows those up to "
                            + SEALED
                            + "; use a newer one");
        }
        UUID stream = Wire.readUuid(in);
        long createdMillis = Wire.readLong(in);
        long volumeBytes = Wire.readLong(in);
        int logicalBlockBytes = Wire.readInt(in);
        Snapshot snapshot = readSnapshot(in);
        String volume = Wire.readString(in, NAME_BYTES_MAX);
        Optional<Snapshot> base =
                Wire.readBoolean(in) ? Optional.of(readSnapshot(in)) : Optional.empty();
        Optional<Sealed> key = version == SEALED ? Optional.of(readKey(in)) : Optional.empty();
        if (in.isReadable() || volumeBytes <= 0 || volumeBytes % Sizes.BLOCK_BYTES != 0) {
            throw new WireFormatException("its header is invalid");
        }
        return new StreamHeader(
                stream, createdMillis, volumeBytes, logicalBlockBytes, volume, snapshot, base, key);
    }

    private static Sealed readKey(ByteBuf in) {
        KeyId id = new KeyId(Wire.readLong(in));
        int length = Wire.readShort(in);
        if (length > KEY_BYTES_MAX) {
            throw new WireFormatException("a sealed key of " + length + " bytes");
        }
        Wire.need(in, length);
        byte[] box = new byte[length];
        in.readBytes(box);
        return new Sealed(id, Payload.of(box));
    }

    private static Snapshot readSnapshot(ByteBuf in) {
        return new Snapshot(Wire.readUuid(in), Wire.readString(in, NAME_BYTES_MAX));
    }
}
