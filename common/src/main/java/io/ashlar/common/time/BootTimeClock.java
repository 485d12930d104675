package io.ashlar.common.time;

import io.ashlar.common.Check;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.lang.invoke.MethodHandle;

/**
 * Linux {@code CLOCK_BOOTTIME}: monotonic, and runs through suspend, as lease clocks must
 * (docs/dev/protocol.md, "Leases and grace"). {@code System.nanoTime} stops during suspend.
 */
@SuppressWarnings("restricted") // a call into libc, on purpose: the JDK does not offer this clock
public final class BootTimeClock implements Clock {
    private static final int CLOCK_BOOTTIME = 7;
    private static final MethodHandle CLOCK_GETTIME =
            Linker.nativeLinker()
                    .downcallHandle(
                            Linker.nativeLinker().defaultLookup().findOrThrow("clock_gettime"),
                            FunctionDescriptor.of(
                                    ValueLayout.JAVA_INT,
                                    ValueLayout.JAVA_INT,
                                    ValueLayout.ADDRESS),
                            Linker.Option.critical(true));

    @Override
    public long nanos() {
        long[] timespec = new long[2];
        try {
            int status =
                    (int)
                            CLOCK_GETTIME.invokeExact(
                                    CLOCK_BOOTTIME, MemorySegment.ofArray(timespec));
            Check.invariant(status == 0, "clock_gettime failed");
        } catch (RuntimeException | Error e) {
            throw e;
        } catch (Throwable e) {
            throw new AssertionError(e);
        }
        return timespec[0] * 1_000_000_000L + timespec[1];
    }
}
