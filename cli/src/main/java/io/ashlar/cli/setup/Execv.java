package io.ashlar.cli.setup;

import io.ashlar.cli.common.CliException;
import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.lang.invoke.MethodHandle;
import java.util.List;

/** Replaces this process by another program, which keeps its process id and gets its signals. */
final class Execv {
    private Execv() {}

    /** Returns only by an exception. */
    @SuppressWarnings("restricted") // the JDK has no API for execv(3)
    static void replaceProcess(List<String> command) {
        Linker linker = Linker.nativeLinker();
        MethodHandle execv =
                linker.downcallHandle(
                        linker.defaultLookup().findOrThrow("execv"),
                        FunctionDescriptor.of(
                                ValueLayout.JAVA_INT, ValueLayout.ADDRESS, ValueLayout.ADDRESS));
        try (Arena arena = Arena.ofConfined()) {
            MemorySegment arguments = arena.allocate(ValueLayout.ADDRESS, command.size() + 1L);
            for (int i = 0; i < command.size(); i++) {
                arguments.setAtIndex(ValueLayout.ADDRESS, i, arena.allocateFrom(command.get(i)));
            }
            execv.invoke(arguments.getAtIndex(ValueLayout.ADDRESS, 0), arguments);
        } catch (Throwable e) {
            throw new IllegalStateException("execv cannot be called", e);
        }
        throw CliException.failed(command.getFirst() + " cannot be executed; reinstall Ashlar");
    }
}
