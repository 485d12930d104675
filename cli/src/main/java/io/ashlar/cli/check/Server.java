package io.ashlar.cli.check;

import com.sun.management.UnixOperatingSystemMXBean;
import io.ashlar.cli.common.Waits;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.ValueLayout;
import java.lang.invoke.MethodHandle;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Properties;

/**
 * This machine's resources, with the limits that a node gets: those of its systemd unit if that is
 * installed, and otherwise those of this process. The components are the fields of the JSON.
 *
 * @param mapCount vm.max_map_count; 0 if it is unknown
 */
record Server(int cores, long memoryBytes, long openFiles, long mapCount, Clock clock) {
    private static final Duration SYSTEMCTL_TIMEOUT = Duration.ofSeconds(10);

    /** More than struct timex has on any platform. */
    private static final int TIMEX_BYTES = 512;

    private static final int TIME_ERROR = 5;

    /** What the kernel says about NTP. */
    enum Clock {
        SYNCHRONIZED,
        NOT_SYNCHRONIZED,

        /** Also in a container, whose host sets the clock. */
        UNKNOWN
    }

    static Server probe() {
        var system = (UnixOperatingSystemMXBean) ManagementFactory.getOperatingSystemMXBean();
        Properties unit = unit();
        long memory = system.getTotalMemorySize();
        return new Server(
                system.getAvailableProcessors(),
                Math.min(
                        memory,
                        KernelFile.number(unit.getProperty("MemoryMax", "")).orElse(memory)),
                KernelFile.number(unit.getProperty("LimitNOFILE", ""))
                        .orElse(system.getMaxFileDescriptorCount()),
                KernelFile.number(Path.of("/proc/sys/vm/max_map_count")).orElse(0),
                clockState());
    }

    /** Empty without systemd or the unit. */
    private static Properties unit() {
        Properties unit = new Properties();
        try {
            Process show =
                    new ProcessBuilder(
                                    "systemctl",
                                    "show",
                                    "--property=LoadState,LimitNOFILE,MemoryMax",
                                    "ashlar.service")
                            .redirectError(ProcessBuilder.Redirect.DISCARD)
                            .start();
            if (show.waitFor(SYSTEMCTL_TIMEOUT)) {
                unit.load(show.getInputStream());
            }
            show.destroyForcibly();
        } catch (IOException _) {
            // There is no systemctl.
        } catch (InterruptedException _) {
            throw Waits.interrupted();
        }
        return unit.getProperty("LoadState", "").equals("loaded") ? unit : new Properties();
    }

    @SuppressWarnings("restricted") // the JDK has no API for adjtimex(2)
    private static Clock clockState() {
        if (Files.exists(Path.of("/run/systemd/container"))) {
            return Clock.UNKNOWN;
        }
        Linker linker = Linker.nativeLinker();
        MethodHandle adjtimex =
                linker.downcallHandle(
                        linker.defaultLookup().findOrThrow("adjtimex"),
                        FunctionDescriptor.of(ValueLayout.JAVA_INT, ValueLayout.ADDRESS));
        try (Arena arena = Arena.ofConfined()) {
            // With modes = 0 it only reads.
            int state = (int) adjtimex.invokeExact(arena.allocate(TIMEX_BYTES, Long.BYTES));
            if (state < 0) {
                return Clock.UNKNOWN;
            }
            return state == TIME_ERROR ? Clock.NOT_SYNCHRONIZED : Clock.SYNCHRONIZED;
        } catch (Throwable e) {
            throw new IllegalStateException("adjtimex cannot be called", e);
        }
    }
}
