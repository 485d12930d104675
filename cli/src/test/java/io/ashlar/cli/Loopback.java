package io.ashlar.cli;

/**
 * Loopback addresses for tests with fixed ports, which other test JVMs may run at the same time.
 */
public final class Loopback {
    private static final long PID = ProcessHandle.current().pid();

    /** The first three bytes of an address in 127.128.0.0/9, and a dot. */
    public static final String NETWORK = "127." + (128 + PID / 256 % 127) + "." + PID % 256 + ".";

    private Loopback() {}
}
