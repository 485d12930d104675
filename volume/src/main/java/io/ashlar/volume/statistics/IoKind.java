package io.ashlar.volume.statistics;

/** The class of a command, for statistics. */
public enum IoKind {
    READ,
    /** Any command that carries data. */
    WRITE,
    /** Flushes, trims and changes of reservations. */
    OTHER
}
