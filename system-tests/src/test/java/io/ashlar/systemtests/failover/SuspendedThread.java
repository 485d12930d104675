package io.ashlar.systemtests.failover;

import com.sun.jdi.Bootstrap;
import com.sun.jdi.ThreadReference;
import com.sun.jdi.VirtualMachine;
import com.sun.jdi.connect.AttachingConnector;
import com.sun.jdi.connect.IllegalConnectorArgumentsException;
import io.ashlar.systemtests.cluster.DevCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** Suspends one thread of a node through the debugger interface, until it is closed. */
final class SuspendedThread implements AutoCloseable {
    /** The JVM option that a node needs for this. */
    static final String AGENT =
            "-agentlib:jdwp=transport=dt_socket,server=y,suspend=n,address=127.0.0.1:0";

    private final VirtualMachine jvm;

    /**
     * @param name a regular expression for the thread's name
     */
    SuspendedThread(DevCluster cluster, int node, String name)
            throws IOException, IllegalConnectorArgumentsException {
        AttachingConnector connector =
                Bootstrap.virtualMachineManager().attachingConnectors().stream()
                        .filter(each -> each.name().equals("com.sun.jdi.ProcessAttach"))
                        .findFirst()
                        .orElseThrow();
        Path pid = cluster.directory().resolve("node" + node).resolve("pid");
        var arguments = connector.defaultArguments();
        arguments.get("pid").setValue(Files.readString(pid).split("\\s+", -1)[0]);
        jvm = connector.attach(arguments);
        ThreadReference thread =
                jvm.allThreads().stream()
                        .filter(each -> each.name().matches(name))
                        .findFirst()
                        .orElseThrow();
        thread.suspend();
    }

    /** Detaching resumes the thread. */
    @Override
    public void close() {
        jvm.dispose();
    }
}
