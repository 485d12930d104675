package io.ashlar.benchmarks.tools;

/**
 * A workload.
 *
 * @param pattern one of those in {@code src/main/c/load.h}
 * @param bytes of a request
 * @param depth how many are in flight
 */
public record Load(String pattern, int bytes, int depth) {
    public boolean isReadOnce() {
        return pattern.equals("readonce");
    }

    public boolean isWrite() {
        return pattern.endsWith("write");
    }
}
