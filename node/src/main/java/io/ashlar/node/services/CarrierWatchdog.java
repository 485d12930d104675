package io.ashlar.node.services;

import java.lang.management.ManagementFactory;
import java.lang.management.ThreadMXBean;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.ForkJoinWorkerThread;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Starts temporary carrier threads while virtual threads cannot run.
 *
 * <p>In Java 25, a virtual thread pins its carrier while it loads or initializes a class. If all
 * carriers wait there for a lock of an unmounted virtual thread, such as a JAR file's, they
 * deadlock, and so does each platform thread that needs a new class. Raising the scheduler's
 * parallelism is not enough: it starts a carrier only when a task enters an empty queue.
 *
 * <p>The watchdog's thread must neither log nor load a class from a JAR, so it is not a {@code
 * Task}.
 */
public final class CarrierWatchdog {
    private static final Logger LOG = LoggerFactory.getLogger(CarrierWatchdog.class);
    private static final long INTERVAL_MILLIS = 250;

    /** Checks are counted instead of time, so that a pause of the whole process counts as one. */
    private static final int CHECKS_TO_STARVATION = 8;

    private static final int TEMPORARY_CARRIERS_MAX = 2048;
    private static final long KEEP_ALIVE_SECONDS = 5;
    private static final int CHECKS_BETWEEN_WARNINGS = 240;

    /** The regular carriers are blocked if together they use less CPU time between two checks. */
    private static final long BLOCKED_CPU_NANOS_MAX = 5_000_000;

    private final ForkJoinPool scheduler;
    private final ThreadGroup regularCarriers;
    private final ThreadGroup temporaryCarriers = new ThreadGroup("temporary carriers");
    private final Thread.Builder carrierBuilder =
            Thread.ofPlatform().group(temporaryCarriers).daemon().name("temporary-carrier");
    private final ThreadMXBean threadTimes = ManagementFactory.getThreadMXBean();
    private final AtomicBoolean hasProbeRun = new AtomicBoolean(true);
    private final AtomicBoolean isWarningDue = new AtomicBoolean();

    // Linked in advance, since linking a lambda takes locks.
    private final Runnable probe = this::probe;
    private final Runnable carrier = this::runQueuedThreads;

    private long checks;
    private long nextWarningCheck;
    private int starvedChecks;
    private long cpuNanos;

    private CarrierWatchdog(ForkJoinWorkerThread regularCarrier) {
        scheduler = regularCarrier.getPool();
        regularCarriers = regularCarrier.getThreadGroup();
        cpuNanos = carrierCpuNanos();
    }

    /** Runs until the process exits. Call it before the first virtual thread starts. */
    public static void start() {
        Thread.startVirtualThread(() -> {}); // starts a carrier, which refers to the scheduler
        for (Thread thread : Thread.getAllStackTraces().keySet()) {
            if (thread instanceof ForkJoinWorkerThread worker
                    && worker.getClass().getSimpleName().equals("CarrierThread")) {
                CarrierWatchdog watchdog = new CarrierWatchdog(worker);
                Thread.ofPlatform().daemon().name("carrier-watchdog").start(watchdog::run);
                return;
            }
        }
        LOG.warn("this Java runtime has an unknown scheduler; virtual threads are not monitored");
    }

    private void run() {
        while (true) {
            try {
                Thread.sleep(INTERVAL_MILLIS);
                check();
            } catch (OutOfMemoryError _) {
                hasProbeRun.set(true); // the limit on threads is reached; retry with a new probe
            } catch (InterruptedException _) {
                return;
            }
        }
    }

    private void check() {
        checks++;
        if (hasProbeRun.getAndSet(false)) {
            starvedChecks = 0;
            Thread.startVirtualThread(probe);
            return;
        }
        // Under CPU overload, more carriers would only take time from the event loops.
        long before = cpuNanos;
        cpuNanos = carrierCpuNanos();
        starvedChecks = cpuNanos - before < BLOCKED_CPU_NANOS_MAX ? starvedChecks + 1 : 0;
        if (starvedChecks >= CHECKS_TO_STARVATION) {
            startCarriers();
        }
    }

    private long carrierCpuNanos() {
        Thread[] threads = new Thread[regularCarriers.activeCount()];
        int count = regularCarriers.enumerate(threads);
        long sum = 0;
        for (int i = 0; i < count; i++) {
            sum += threadTimes.getThreadCpuTime(threads[i].threadId());
        }
        return sum;
    }

    /** Any queued thread may hold the lock, and any other may pin its new carrier. */
    private void startCarriers() {
        if (checks >= nextWarningCheck) {
            nextWarningCheck = checks + CHECKS_BETWEEN_WARNINGS;
            isWarningDue.set(true);
        }
        long count = Math.min(queued(), TEMPORARY_CARRIERS_MAX - temporaryCarriers.activeCount());
        for (long i = 0; i < count && queued() > 0; i++) {
            carrierBuilder.start(carrier);
        }
    }

    private long queued() {
        return scheduler.getQueuedTaskCount() + scheduler.getQueuedSubmissionCount();
    }

    /** A thread that awaits a pool's quiescence runs its queued tasks meanwhile. */
    private void runQueuedThreads() {
        scheduler.awaitQuiescence(KEEP_ALIVE_SECONDS, TimeUnit.SECONDS);
    }

    private void probe() {
        hasProbeRun.set(true);
        if (isWarningDue.getAndSet(false)) {
            LOG.warn(
                    "all carriers of virtual threads were blocked for {} ms; started temporary carriers",
                    CHECKS_TO_STARVATION * INTERVAL_MILLIS);
        }
    }
}
