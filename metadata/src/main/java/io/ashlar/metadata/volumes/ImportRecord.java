package io.ashlar.metadata.volumes;

import java.util.UUID;

/**
 * A running import. Until it ends only the import can read and write the volume, so that no host
 * sees partial contents.
 *
 * @param stream the stream's id; no other stream can resume it
 * @param base the newest layer of the stream's base snapshot; 0 if the volume was created for the
 *     import
 * @param isChecked whether the volume was found to equal the base; nothing is written before that
 * @param position the volume offset up to which it was compared, and then up to which the stream is
 *     durable
 */
public record ImportRecord(UUID stream, long base, boolean isChecked, long position) {
    private static final String PREFIX = "import:";

    /** The host name and initiator port under which the import writes. No real host has it. */
    public String host() {
        return host(stream);
    }

    public static String host(UUID stream) {
        return PREFIX + stream;
    }

    /** Whether the name is that of an import, running or ended. */
    public static boolean isImport(String host) {
        return host.startsWith(PREFIX);
    }
}
