package io.ashlar.cli.image;

import java.io.IOException;
import java.nio.file.Path;

/** An image that may not yield its whole disk. The message has no remedy. */
public final class DamagedImageException extends IOException {
    private final String reason;

    /**
     * @param file the image, or one of its extents
     */
    public DamagedImageException(Path file, String reason) {
        super(file + " is truncated or damaged: " + reason);
        this.reason = reason;
    }

    /** The message without the file. */
    public String reason() {
        return reason;
    }
}
