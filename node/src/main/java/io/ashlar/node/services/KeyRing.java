package io.ashlar.node.services;

import io.ashlar.common.crypt.ClusterKeys;
import io.ashlar.common.crypt.KeyFile;
import io.ashlar.common.crypt.KeyFileException;
import io.ashlar.control.core.LocalKeys;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The cluster keys from this node's key file. A thread reloads the file every two seconds, so added
 * keys take effect without a restart. If the file disappears, the loaded keys are kept.
 * Thread-safe.
 */
public final class KeyRing implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(KeyRing.class);
    private static final Duration INTERVAL = Duration.ofSeconds(2);

    private final Optional<Path> file;
    private final Thread thread;
    private volatile LocalKeys state = LocalKeys.NONE;

    private KeyRing(Optional<Path> file) {
        this.file = file;
        this.thread = Thread.ofVirtual().name("keys").unstarted(this::run);
    }

    public static KeyRing open(Optional<Path> file) {
        KeyRing ring = new KeyRing(file);
        ring.reload();
        if (file.isPresent()) {
            ring.thread.start();
        }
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

    private void run() {
        try {
            while (true) {
                Thread.sleep(INTERVAL);
                reload();
            }
        } catch (InterruptedException e) {
            // closed
        }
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

    @Override
    public void close() {
        thread.interrupt();
    }
}
