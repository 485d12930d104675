package io.ashlar.node.devices;

import io.ashlar.chunkstore.DeviceException;
import io.ashlar.common.Reason;
import io.ashlar.common.files.DataDirectory;
import io.ashlar.common.files.DurableFile;
import io.ashlar.metadata.recovery.Stamp;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A device's {@link Stamp}: one line with its generation, and then the planned ones. A cluster that
 * was never recovered has no such files.
 */
public record StampFile(Path device) {
    /** In no cluster's generation, so the device is foreign. */
    private static final Stamp UNREADABLE = Stamp.of(-1);

    private static final Logger LOG = LoggerFactory.getLogger(StampFile.class);

    private Path file() {
        return device.resolve(DataDirectory.STAMP_FILE);
    }

    public Optional<Stamp> read() {
        try {
            List<Long> numbers =
                    Stream.of(Files.readString(file()).strip().split(" "))
                            .map(Long::valueOf)
                            .toList();
            return Optional.of(new Stamp(numbers.getFirst(), numbers.subList(1, numbers.size())));
        } catch (NoSuchFileException _) {
            return Optional.empty();
        } catch (IOException | NumberFormatException e) {
            LOG.warn("{} cannot be read: {}", file(), e.toString());
            return Optional.of(UNREADABLE);
        }
    }

    /**
     * Does nothing if the device has that stamp.
     *
     * @throws DeviceException if the disk is full or has failed
     */
    public void write(Stamp stamp) {
        if (read().orElse(Stamp.of(0)).equals(stamp)) {
            return;
        }
        String text =
                stamp.planned().stream()
                        .map(each -> " " + each)
                        .collect(Collectors.joining("", "" + stamp.generation(), "\n"));
        try {
            DurableFile.write(
                    file(), text.getBytes(StandardCharsets.US_ASCII), DurableFile.PRIVATE);
        } catch (IOException e) {
            throw new DeviceException(
                    file() + " cannot be written: " + Reason.of(e) + "; check its disk", e);
        }
    }
}
