package io.ashlar.cli.transfer;

import java.io.IOException;

/** An OVA that cannot be imported. The message ends with the remedy. */
final class OvaException extends IOException {
    OvaException(String problem, String remedy) {
        super(printable(problem) + "; " + remedy);
    }

    static OvaException damaged(String problem) {
        return new OvaException(problem, "download or export the OVA again");
    }

    /** For a disk that the import can read as a file of its own, or explain better there. */
    static OvaException needsUnpacking(String problem) {
        return new OvaException(problem, "unpack the OVA with 'tar -xf', and import the disk file");
    }

    /** Replaces control characters, so that text from an archive cannot drive the terminal. */
    static String printable(String text) {
        return text.replaceAll("[\\p{Cc}\\p{Cf}]", "?");
    }
}
