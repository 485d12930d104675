package io.ashlar.node.startup;

import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.ValueLayout;

/** The process's umask, which also covers the files that RocksDB, Ratis and logback create. */
public final class Umask {
    private static final int OWNER_ONLY = 0077;

    private Umask() {}

    /** Makes all files and directories that this process creates from now on private. */
    @SuppressWarnings("restricted") // the JDK has no API for umask(2)
    public static void restrictToOwner() {
        Linker linker = Linker.nativeLinker();
        try {
            linker.downcallHandle(
                            linker.defaultLookup().findOrThrow("umask"),
                            FunctionDescriptor.ofVoid(ValueLayout.JAVA_INT))
                    .invoke(OWNER_ONLY);
        } catch (Throwable e) {
            throw new IllegalStateException("umask cannot be called", e);
        }
    }
}
