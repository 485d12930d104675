package io.ashlar.volume;

/** The class of a command, for statistics. */
public enum IoKind {
    READ,
    /** Any command that carries data. */
    WRITE,
    /** Flushes, trims and changes of reservations. */
    OTHER
}
