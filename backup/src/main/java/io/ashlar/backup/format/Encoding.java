package io.ashlar.backup.format;

import io.ashlar.backup.store.StorageException;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;

/** The big-endian field types that pages and manifests share. */
final class Encoding {
    interface Writer {
        void write(DataOutputStream out) throws IOException;
    }

    interface Reader<T> {
        T read(DataInputStream in) throws IOException;
    }

    private Encoding() {}

    static byte[] encode(Writer writer) {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try {
            writer.write(new DataOutputStream(bytes));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return bytes.toByteArray();
    }

    static <T> T decode(byte[] bytes, String what, Reader<T> reader) {
        try {
            DataInputStream in = new DataInputStream(new ByteArrayInputStream(bytes));
            T value = reader.read(in);
            if (in.available() == 0) {
                return value;
            }
        } catch (IOException _) {
            // Reported below.
        }
        throw StorageException.damaged(what, "it is malformed");
    }

    static <T> List<T> readList(DataInputStream in, Reader<T> element) throws IOException {
        List<T> list = new ArrayList<>();
        for (int count = in.readInt(); count > 0; count--) {
            list.add(element.read(in));
        }
        return List.copyOf(list);
    }

    static <K, V> NavigableMap<K, V> readMap(DataInputStream in, Reader<K> key, Reader<V> value)
            throws IOException {
        NavigableMap<K, V> map = new TreeMap<>();
        for (int count = in.readInt(); count > 0; count--) {
            map.put(key.read(in), value.read(in));
        }
        return map;
    }

    static void write(DataOutputStream out, Location location) throws IOException {
        location.pack().write(out);
        out.writeInt(location.offset());
        out.writeInt(location.length());
    }

    static void write(DataOutputStream out, UUID id) throws IOException {
        out.writeLong(id.getMostSignificantBits());
        out.writeLong(id.getLeastSignificantBits());
    }

    static UUID readUuid(DataInputStream in) throws IOException {
        return new UUID(in.readLong(), in.readLong());
    }

    static void write(DataOutputStream out, SortedMap<ObjectId, Integer> bytesByPack)
            throws IOException {
        out.writeInt(bytesByPack.size());
        for (var pack : bytesByPack.entrySet()) {
            pack.getKey().write(out);
            out.writeInt(pack.getValue());
        }
    }

    static SortedMap<ObjectId, Integer> readBytesByPack(DataInputStream in) throws IOException {
        return readMap(in, ObjectId::read, DataInputStream::readInt);
    }
}
