package io.ashlar.benchmarks.peers;

/**
 * A workload.
 *
 * @param pattern one of those in {@code src/main/c/load.h}
 * @param bytes of a request
 * @param depth how many are in flight
 */
record Load(String pattern, int bytes, int depth) {
    boolean isReadOnce() {
        return pattern.equals("readonce");
    }

    boolean isWrite() {
        return pattern.endsWith("write");
    }
}
