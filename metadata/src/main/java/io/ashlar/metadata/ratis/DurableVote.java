package io.ashlar.metadata.ratis;

import java.io.IOException;
import java.lang.reflect.Field;
import java.nio.file.Path;
import java.util.concurrent.atomic.AtomicReference;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.server.storage.RaftStorageMetadata;
import org.apache.ratis.server.storage.RaftStorageMetadataFile;

/**
 * Ratis's file of the term and the vote, with an fsync of its directory after each change. Ratis
 * renames a new file into place without that, so a power cut could undo a vote that was counted.
 */
record DurableVote(RaftStorageMetadataFile file, Path directory, ReceivedSnapshots.Disk disk)
        implements RaftStorageMetadataFile {
    /** Call it before the server takes part in Raft. Ratis has no public way to do this. */
    static void install(RaftStorage storage, ReceivedSnapshots.Disk disk) {
        Path directory = storage.getStorageDir().getCurrentDir().toPath();
        try {
            @SuppressWarnings("unchecked") // Ratis uses the contents only through the interface
            var reference = (AtomicReference<Object>) field(field(storage, "metaFile"), "ref");
            reference.set(new DurableVote(storage.getMetadataFile(), directory, disk));
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException("unsupported version of Ratis", e);
        }
    }

    private static Object field(Object owner, String name) throws ReflectiveOperationException {
        Field field = owner.getClass().getDeclaredField(name);
        field.setAccessible(true);
        return field.get(owner);
    }

    @Override
    public RaftStorageMetadata getMetadata() throws IOException {
        return file.getMetadata();
    }

    @Override
    public void persist(RaftStorageMetadata metadata) throws IOException {
        file.persist(metadata);
        disk.sync(directory);
    }
}
