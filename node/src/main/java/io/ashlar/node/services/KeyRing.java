package io.ashlar.node.services;

import io.ashlar.common.crypt.ClusterKeys;
import io.ashlar.common.crypt.KeyFile;
import io.ashlar.common.crypt.KeyFileException;
import io.ashlar.control.core.LocalKeys;
import io.ashlar.control.tasks.Task;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The cluster keys from this node's key file. A task reloads the file every two seconds, so added
 * keys take effect without a restart. If the file disappears, the loaded keys are kept.
 * Thread-safe.
 */
public final class KeyRing {
    private static final Logger LOG = LoggerFactory.getLogger(KeyRing.class);
    private static final Duration INTERVAL = Duration.ofSeconds(2);

    private final Optional<Path> file;

    private volatile LocalKeys state = LocalKeys.NONE;

    private KeyRing(Optional<Path> file) {
        this.file = file;
    }

    public static KeyRing open(Optional<Path> file) {
        KeyRing ring = new KeyRing(file);
        ring.reload();

        return ring;
    }

    /** Reloads the file first, so that a change is visible at once. */
    public LocalKeys read() {
        reload();
        return state;
    }

    /** The keys as last loaded. */
    public ClusterKeys keys() {
        return state.keys();
    }

    public Task task() {
        return Task.every("key file", INTERVAL, this::reload);
    }

    private synchronized void reload() {
        if (file.isEmpty()) {
            return;
        }
        LocalKeys before = state;
        try {
            ClusterKeys keys = KeyFile.read(file.get());
            if (!keys.ids().equals(before.keys().ids()) || before.problem().isPresent()) {
                LOG.info("{} holds cluster keys {}", file.get(), keys);
                state = new LocalKeys(keys, Optional.empty());
            }
        } catch (KeyFileException e) {
            Optional<String> problem = Optional.ofNullable(e.getMessage());
            if (!problem.equals(before.problem())) {
                LOG.error("encrypted data is inaccessible without its key: {}", e.getMessage());
                state = new LocalKeys(before.keys(), problem);
            }
        }
    }
}
