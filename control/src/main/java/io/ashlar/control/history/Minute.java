package io.ashlar.control.history;

import java.util.Optional;
import java.util.SortedMap;

/**
 * The measurements of one minute. A series that is absent is unknown.
 *
 * @param pools by id
 * @param volumes by id
 */
public record Minute(
        Optional<Sums> capacity,
        Optional<Sums> cluster,
        SortedMap<Long, Sums> pools,
        SortedMap<Long, Sums> volumes) {}
