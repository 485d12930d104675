package io.ashlar.backup.format;

import io.ashlar.backup.store.StorageException;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.UUID;

/** A manifest as an object: its id in clear, and one record. */
public final class ManifestCodec {
    private static final int VERSION = 1;

    private ManifestCodec() {}

    public static byte[] seal(RepositoryKey key, UUID series, ObjectId id, Manifest manifest) {
        Content content =
                Content.of(
                        Content.Kind.MANIFEST,
                        id.run(),
                        Encoding.encode(out -> write(out, manifest)));
        byte[] object =
                new byte[ObjectId.BYTES + content.encoded().length + ObjectCipher.OVERHEAD_BYTES];
        ByteBuffer.wrap(object).putLong(id.run()).putLong(id.serial());
        new ObjectCipher(key, series, id).seal(content, object, ObjectId.BYTES);
        return object;
    }

    /**
     * @throws StorageException unless the object is an intact manifest of this run
     */
    public static Manifest open(RepositoryKey key, UUID series, long run, byte[] object) {
        String what = "the manifest of run " + run;
        if (object.length < ObjectId.BYTES) {
            throw StorageException.damaged(what, "it is truncated");
        }
        ObjectId id = idOf(object);
        Content content =
                new ObjectCipher(key, series, id).open(object, ObjectId.BYTES, ObjectId.BYTES);
        return Encoding.decode(
                content.expand(Content.Kind.MANIFEST, run), what, in -> read(in, run));
    }

    /** The id of an object that {@link #open} accepts. */
    public static ObjectId idOf(byte[] object) {
        ByteBuffer header = ByteBuffer.wrap(object);
        return new ObjectId(header.getLong(), header.getLong());
    }

    private static void write(DataOutputStream out, Manifest manifest) throws IOException {
        out.writeInt(VERSION);
        out.writeUTF(manifest.policy());
        out.writeInt(manifest.volumes().size());
        for (Manifest.Volume volume : manifest.volumes()) {
            write(out, volume.settings());
            out.writeInt(volume.pages().size());
            for (var page : volume.pages().entrySet()) {
                out.writeLong(page.getKey());
                Encoding.write(out, page.getValue().location());
                Encoding.write(out, page.getValue().liveBytes());
            }
        }
        Encoding.write(out, manifest.packs());
        out.writeInt(manifest.catalog().size());
        for (Manifest.CatalogEntry entry : manifest.catalog()) {
            out.writeLong(entry.run());
            out.writeLong(entry.millis());
            out.writeInt(entry.volumes().size());
            for (var volume : entry.volumes().entrySet()) {
                out.writeUTF(volume.getKey());
                out.writeLong(volume.getValue());
            }
            out.writeLong(entry.retiredMillis());
        }
        out.writeLong(manifest.nextPage());
    }

    private static void write(DataOutputStream out, Manifest.Settings settings) throws IOException {
        out.writeUTF(settings.name());
        Encoding.write(out, settings.identity());
        Encoding.write(out, settings.snapshot());
        out.writeLong(settings.bytes());
        out.writeInt(settings.logicalBlockBytes());
        out.writeBoolean(settings.isEncrypted());
        out.writeInt(settings.labels().size());
        for (var label : settings.labels().entrySet()) {
            out.writeUTF(label.getKey());
            out.writeUTF(label.getValue());
        }
    }

    private static Manifest read(DataInputStream in, long run) throws IOException {
        int version = in.readInt();
        if (version != VERSION) {
            throw StorageException.invalid(
                    "run " + run + " has manifest version " + version, "upgrade Ashlar");
        }
        return new Manifest(
                in.readUTF(),
                run,
                Encoding.readList(in, ManifestCodec::readVolume),
                Encoding.readBytesByPack(in),
                Encoding.readList(in, ManifestCodec::readEntry),
                in.readLong());
    }

    private static Manifest.Volume readVolume(DataInputStream in) throws IOException {
        var settings =
                new Manifest.Settings(
                        in.readUTF(),
                        Encoding.readUuid(in),
                        Encoding.readUuid(in),
                        in.readLong(),
                        in.readInt(),
                        in.readBoolean(),
                        Encoding.readMap(in, key -> key.readUTF(), value -> value.readUTF()));
        var pages = Encoding.readMap(in, DataInputStream::readLong, ManifestCodec::readPage);
        return new Manifest.Volume(settings, pages);
    }

    private static Manifest.Page readPage(DataInputStream in) throws IOException {
        Location location = new Location(ObjectId.read(in), in.readInt(), in.readInt());
        return new Manifest.Page(location, Encoding.readBytesByPack(in));
    }

    private static Manifest.CatalogEntry readEntry(DataInputStream in) throws IOException {
        return new Manifest.CatalogEntry(
                in.readLong(),
                in.readLong(),
                Encoding.readMap(in, name -> name.readUTF(), DataInputStream::readLong),
                in.readLong());
    }
}
