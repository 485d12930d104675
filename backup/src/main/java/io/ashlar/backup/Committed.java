package io.ashlar.backup;

import io.ashlar.backup.format.Manifest;
import io.ashlar.backup.format.ObjectId;

/** A manifest that belongs to its series' history, with the id of its object. */
public record Committed(ObjectId id, Manifest manifest) {
    public long run() {
        return manifest.run();
    }
}
