package io.ashlar.control.core;

import io.ashlar.common.crypt.ClusterKeys;
import java.util.Optional;

/**
 * This node's cluster keys.
 *
 * @param problem one line about an invalid key file, with the remedy; empty if the file is valid or
 *     none is configured
 */
public record LocalKeys(ClusterKeys keys, Optional<String> problem) {
    public static final LocalKeys NONE = new LocalKeys(ClusterKeys.NONE, Optional.empty());
}
