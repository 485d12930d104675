package io.ashlar.csi.initiator;

import io.ashlar.csi.linux.BlockDevice;
import io.ashlar.csi.model.Attachment;
import java.io.IOException;
import java.util.Optional;

/**
 * The multipath device of one volume. It is found by the volume's identity, and never by a name, a
 * LUN or a namespace id. Callers hold the volume's lock for changes.
 */
public interface Disk {
    Optional<BlockDevice> find();

    /**
     * Returns the device, once it has at least the attachment's size. Needs a session that is up.
     */
    BlockDevice attach(Attachment attachment) throws IOException;

    /** Returns when the device has at least this size. */
    void grow(BlockDevice device, long bytes) throws IOException;

    /** Adds the paths of sessions that have come up since the volume was attached. */
    default void addPaths(Attachment attachment) {}

    /** Makes queued I/O fail if the mapping is gone, so that unmounting can end. */
    default void failIoIfUnmapped() throws IOException {}

    /**
     * Removes the device, if the kernel does not do that when the mapping ends. Fails if it is
     * open.
     */
    default void detach() throws IOException {}
}
