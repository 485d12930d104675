package io.ashlar.node.logging;

import ch.qos.logback.core.rolling.RollingPolicyBase;
import ch.qos.logback.core.rolling.RolloverFailure;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;

/**
 * Rotates {@code FILE} to {@code FILE.1}, that to {@code FILE.2}, and so on. Logback's own policy
 * takes the path as a pattern, in which percent signs and parentheses cannot be escaped.
 */
final class NumberedLogFiles extends RollingPolicyBase {
    private final Path file;
    private final int filesMax;

    NumberedLogFiles(Path file, int filesMax) {
        this.file = file;
        this.filesMax = filesMax;
    }

    @Override
    public void rollover() {
        try {
            for (int number = filesMax - 1; number >= 0; number--) {
                if (Files.exists(numbered(number))) {
                    Files.move(
                            numbered(number),
                            numbered(number + 1),
                            StandardCopyOption.REPLACE_EXISTING);
                }
            }
        } catch (IOException e) {
            throw new RolloverFailure(file + " cannot be rotated", e);
        }
    }

    private Path numbered(int number) {
        return number == 0 ? file : Path.of(file + "." + number);
    }

    @Override
    public String getActiveFileName() {
        return file.toString();
    }
}
