package io.ashlar.csi.model;

import io.ashlar.csi.rpc.CsiException;
import java.util.Arrays;
import java.util.Locale;

/** The file systems that the driver creates and mounts. */
public enum FileSystemType {
    EXT4(16L << 20),
    XFS(300L << 20);

    private final long bytesMin;

    FileSystemType(long bytesMin) {
        this.bytesMin = bytesMin;
    }

    public static FileSystemType parse(String text) {
        return Arrays.stream(values())
                .filter(each -> each.name().equalsIgnoreCase(text))
                .findFirst()
                .orElseThrow(() ->
                        CsiException.invalid(
                                "the file system '%s' is not supported; use ext4 or xfs", text));
    }

    /** Below this size, mkfs fails or leaves little room beside the journal. */
    public long bytesMin() {
        return bytesMin;
    }

    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT);
    }
}
