package io.ashlar.benchmarks.peers;

/** An error that aborts a benchmark; the message includes the remedy. */
final class BenchmarkException extends RuntimeException {
    BenchmarkException(String message) {
        super(message);
    }
}
