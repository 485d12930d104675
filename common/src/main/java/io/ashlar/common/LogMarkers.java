package io.ashlar.common;

import org.slf4j.Marker;
import org.slf4j.MarkerFactory;

/** Markers for log events. The node reports those that need an operator as health conditions. */
public final class LogMarkers {
    /** No replica could provide a block. */
    public static final Marker READ_FAILED = MarkerFactory.getMarker("READ_FAILED");

    /** A checksum failed in memory or on the network, not on a disk. */
    public static final Marker CORRUPTED_IN_TRANSIT =
            MarkerFactory.getMarker("CORRUPTED_IN_TRANSIT");

    /** A connection was refused because of a limit. */
    public static final Marker CONNECTION_REFUSED = MarkerFactory.getMarker("CONNECTION_REFUSED");

    /** The message has several lines on purpose, and no text from outside. Raises no condition. */
    public static final Marker MULTILINE = MarkerFactory.getMarker("MULTILINE");

    /** The process ends after this message, so the caller waits briefly until it is written. */
    public static final Marker LAST_MESSAGE = MarkerFactory.getMarker("LAST_MESSAGE");

    private LogMarkers() {}
}
