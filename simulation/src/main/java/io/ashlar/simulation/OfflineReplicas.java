package io.ashlar.simulation;

import io.ashlar.chunkstore.ChunkDevice;
import io.ashlar.replication.service.StoredReplicas;
import io.ashlar.simulation.check.Violation;
import io.ashlar.simulation.world.SimDisk;
import io.ashlar.simulation.world.SimProcess;
import io.ashlar.simulation.world.SimWorld;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.util.concurrent.Executor;

/** The blocking access of a recovery to a stopped node's disk. */
public final class OfflineReplicas {
    private static final long TIMEOUT_NANOS = 120 * SimWorld.SECOND;

    private OfflineReplicas() {}

    /** Each call to the device runs the world until its callback has been handed over. */
    public static StoredReplicas of(SimDisk disk, SimProcess process) {
        disk.sync(); // a real device fsyncs its journal when it is opened
        ChunkDevice device = disk.open(process);
        InvocationHandler blocking =
                (_, method, arguments) -> {
                    boolean[] isPending = {false};
                    for (int i = 0; arguments != null && i < arguments.length; i++) {
                        if (arguments[i] instanceof Executor executor) {
                            isPending[0] = true;
                            arguments[i] =
                                    (Executor)
                                            task -> {
                                                isPending[0] = false;
                                                executor.execute(task);
                                            };
                        }
                    }
                    Object result = method.invoke(device, arguments);
                    if (!process.world().runUntil(() -> !isPending[0], TIMEOUT_NANOS)) {
                        throw new Violation("liveness", disk.id() + " does not answer " + method);
                    }
                    return result;
                };
        return new StoredReplicas(
                (ChunkDevice)
                        Proxy.newProxyInstance(
                                ChunkDevice.class.getClassLoader(),
                                new Class<?>[] {ChunkDevice.class},
                                blocking));
    }
}
