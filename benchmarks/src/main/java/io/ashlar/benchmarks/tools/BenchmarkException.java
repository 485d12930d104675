package io.ashlar.benchmarks.tools;

/** An error that aborts a benchmark; the message includes the remedy. */
public final class BenchmarkException extends RuntimeException {
    public BenchmarkException(String message) {
        super(message);
    }
}
