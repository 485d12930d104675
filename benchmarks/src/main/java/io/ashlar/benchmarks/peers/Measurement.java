package io.ashlar.benchmarks.peers;

import io.ashlar.benchmarks.tools.ThreadTimes;

/**
 * A store's performance and resource use during one run.
 *
 * @param load the initiator's report; all zeros when idle
 * @param seconds the duration
 * @param cpuSeconds user and system time of the store's processes
 * @param systemSeconds the system time alone
 * @param otherCpuSeconds the machine's remaining CPU time without the initiator's: kernel threads
 *     and noise
 * @param diskBytes written to the disk by any process; negative if unknown
 * @param diskBytesRead read from it, likewise
 * @param memoryBytes resident at the end
 * @param busiest the thread that used the most CPU time
 */
record Measurement(
        Initiator.Report load,
        double seconds,
        double cpuSeconds,
        double systemSeconds,
        double otherCpuSeconds,
        long diskBytes,
        long diskBytesRead,
        long memoryBytes,
        ThreadTimes.Use busiest) {

    double perSecond() {
        return load.perSecond();
    }

    double cpuMicros() {
        return cpuSeconds * 1e6 / load.operations();
    }

    double systemMicros() {
        return systemSeconds * 1e6 / load.operations();
    }

    /** The busiest thread's CPU time per operation, which bounds the rate on any machine. */
    double busiestMicros() {
        return busiest.cpuSeconds() * 1e6 / load.operations();
    }

    /** Processors that the store keeps busy. */
    double cores() {
        return cpuSeconds / seconds;
    }
}
