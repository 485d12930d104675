package io.ashlar.chunkstore.rocks.db;

/** Joins a device's threads. */
public final class Threads {
    private Threads() {}

    /**
     * Waits for a thread despite interrupts, since native memory must not be freed while it runs.
     */
    public static void joinUninterruptibly(Thread thread) {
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
