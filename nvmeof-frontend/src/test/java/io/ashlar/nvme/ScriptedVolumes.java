package io.ashlar.nvme;

import io.ashlar.common.Shard;
import io.ashlar.common.VolumeId;
import io.ashlar.volume.Association;
import io.ashlar.volume.HostConnection;
import io.ashlar.volume.IoError;
import io.ashlar.volume.IoRequest;
import io.ashlar.volume.IoResult;
import io.ashlar.volume.VolumeService;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;

/** Another {@link VolumeService}, with overload and races that a test can switch on. */
final class ScriptedVolumes {
    /** Every I/O of this volume is refused for lack of room. */
    volatile VolumeId overloaded;

    /** So many further I/Os of any volume are refused likewise. */
    final AtomicInteger refusalsLeft = new AtomicInteger();

    volatile Runnable beforeAssociate = () -> {};

    private final VolumeService volumes;

    ScriptedVolumes(VolumeService volumes) {
        this.volumes = volumes;
    }

    private static <T> T proxy(Class<T> type, InvocationHandler handler) {
        return type.cast(
                Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, handler));
    }

    @SuppressWarnings("unchecked") // the signature of associate
    VolumeService service() {
        return proxy(
                VolumeService.class,
                (_, method, arguments) -> {
                    if (method.getName().equals("associate")) {
                        beforeAssociate.run();
                        Shard shard = (Shard) arguments[2];
                        var done = (Consumer<Association>) arguments[3];
                        arguments[3] =
                                (Consumer<Association>)
                                        real -> done.accept(association(real, shard));
                    }
                    return method.invoke(volumes, arguments);
                });
    }

    private Association association(Association real, Shard shard) {
        return proxy(
                Association.class,
                (_, method, arguments) -> {
                    Object result = method.invoke(real, arguments);
                    if (method.getName().equals("on")) {
                        return association((Association) result, (Shard) arguments[0]);
                    }
                    return result instanceof HostConnection opened
                            ? connection(opened, shard)
                            : result;
                });
    }

    @SuppressWarnings("unchecked") // the signature of submit
    private HostConnection connection(HostConnection real, Shard shard) {
        return proxy(
                HostConnection.class,
                (_, method, arguments) -> {
                    if (method.getName().equals("submit") && isRefused((IoRequest) arguments[0])) {
                        var done = (Consumer<IoResult>) arguments[2];
                        shard.execute(() -> done.accept(new IoResult.Failed(IoError.OVERLOADED)));
                        return 0L;
                    }
                    return method.invoke(real, arguments);
                });
    }

    private boolean isRefused(IoRequest request) {
        return request.volume().equals(overloaded)
                || refusalsLeft.getAndUpdate(left -> Math.max(0, left - 1)) > 0;
    }
}
