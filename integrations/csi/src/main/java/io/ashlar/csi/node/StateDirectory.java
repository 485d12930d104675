package io.ashlar.csi.node;

import io.ashlar.common.files.DurableFile;
import io.ashlar.csi.model.Attachment;
import io.ashlar.csi.model.Ids;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.UUID;
import java.util.stream.Stream;

/**
 * One file for each staged volume, named by its id. Writers hold the volume's lock; readers need
 * none.
 */
final class StateDirectory {
    private static final String VERSION = "1";
    private static final String TARGET_PREFIX = "published.";

    private final Path directory;

    StateDirectory(Path directory) throws IOException {
        this.directory = Files.createDirectories(directory);
    }

    List<UUID> ids() throws IOException {
        try (Stream<Path> files = Files.list(directory)) {
            return files.flatMap(file -> Ids.parse(file.getFileName().toString()).stream())
                    .toList();
        }
    }

    Optional<StagedVolume> find(UUID id) throws IOException {
        var properties = new Properties();
        try (InputStream stream = Files.newInputStream(file(id))) {
            properties.load(stream);
        } catch (NoSuchFileException e) {
            return Optional.empty();
        }
        String stagingPath = properties.getProperty("stagingPath");
        if (!VERSION.equals(properties.getProperty("version")) || stagingPath == null) {
            throw new IOException(
                    file(id)
                            + " is damaged, or from a newer driver; stop the volume's pods on this node, and delete it");
        }
        Map<String, String> context = new HashMap<>();
        Map<Path, Boolean> targets = new HashMap<>();
        for (String key : properties.stringPropertyNames()) {
            String value = properties.getProperty(key);
            if (key.startsWith(TARGET_PREFIX)) {
                targets.put(Path.of(key.substring(TARGET_PREFIX.length())), value.equals("ro"));
            } else {
                context.put(key, value);
            }
        }
        return Optional.of(
                new StagedVolume(
                        id,
                        Attachment.parse(context),
                        Path.of(stagingPath),
                        Boolean.parseBoolean(context.get("block")),
                        targets));
    }

    void save(StagedVolume volume) throws IOException {
        var properties = new Properties();
        properties.putAll(volume.attachment().toContext());
        properties.setProperty("version", VERSION);
        properties.setProperty("stagingPath", volume.stagingPath().toString());
        properties.setProperty("block", Boolean.toString(volume.isBlock()));
        volume.targets()
                .forEach((path, isReadOnly) ->
                        properties.setProperty(TARGET_PREFIX + path, isReadOnly ? "ro" : "rw"));
        var bytes = new ByteArrayOutputStream();
        properties.store(bytes, null);
        DurableFile.write(file(volume.id()), bytes.toByteArray(), DurableFile.PRIVATE);
    }

    void delete(UUID id) throws IOException {
        Files.deleteIfExists(file(id));
    }

    private Path file(UUID id) {
        return directory.resolve(id.toString());
    }
}
