package io.ashlar.benchmarks.peers;

/**
 * What a store did for a while, and what that took.
 *
 * @param load what the initiator saw; all zeros if there was none
 * @param seconds how long it was
 * @param cpuSeconds of all processes of the store, in user and system mode
 * @param otherCpuSeconds of this machine, the initiator's aside: kernel threads, and what disturbs
 * @param diskBytes written to the disk by whoever it was; negative if that cannot be known
 * @param diskBytesRead read from it, likewise
 * @param memoryBytes resident in the end
 */
record Measurement(
        Initiator.Report load,
        double seconds,
        double cpuSeconds,
        double otherCpuSeconds,
        long diskBytes,
        long diskBytesRead,
        long memoryBytes) {

    double perSecond() {
        return load.operations() / load.seconds();
    }

    double cpuMicros() {
        return cpuSeconds * 1e6 / load.operations();
    }

    /** Processors that the store keeps busy. */
    double cores() {
        return cpuSeconds / seconds;
    }
}
