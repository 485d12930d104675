package io.ashlar.chunkstore.rocks;

/** Joins a device's threads. */
final class Threads {
    private Threads() {}

    /**
     * Waits for a thread despite interrupts, since native memory must not be freed while it runs.
     */
    static void joinUninterruptibly(Thread thread) {
        boolean interrupted = false;
        while (thread.isAlive()) {
            try {
                thread.join();
            } catch (InterruptedException e) {
                interrupted = true;
            }
        }
        if (interrupted) {
            Thread.currentThread().interrupt();
        }
    }
}
