package io.ashlar.simulation.mutant;

import io.ashlar.common.Shard;
import io.ashlar.volume.Association;
import io.ashlar.volume.AssociationEvent;
import io.ashlar.volume.AssociationId;
import io.ashlar.volume.ConnectionProof;
import io.ashlar.volume.HostConnection;
import io.ashlar.volume.HostConnections;
import io.ashlar.volume.IoError;
import io.ashlar.volume.IoRequest;
import io.ashlar.volume.IoResult;
import io.ashlar.volume.VolumeService;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Decorates a {@link VolumeService} so that a fenced command is resubmitted instead of returned to
 * its host, which violates docs/dev/protocol.md, "No retries for hosts".
 */
@SuppressWarnings("unchecked") // the casts follow the signatures of the intercepted methods
final class RetryingFrontEnd {
    private RetryingFrontEnd() {}

    static VolumeService of(VolumeService service) {
        return intercept(
                VolumeService.class,
                service,
                "associate",
                arguments -> {
                    var done = (Consumer<Association>) arguments[3];
                    service.associate(
                            (AssociationId) arguments[0],
                            (Consumer<AssociationEvent>) arguments[1],
                            (Shard) arguments[2],
                            association -> done.accept(of(association)));
                    return null;
                });
    }

    private static Association of(Association association) {
        return intercept(
                Association.class,
                of(Association.class, association),
                "on",
                arguments -> of(HostConnections.class, association.on((Shard) arguments[0])));
    }

    private static <T extends HostConnections> T of(Class<T> type, T connections) {
        return intercept(
                type,
                connections,
                "openConnection",
                arguments -> of(connections.openConnection((ConnectionProof) arguments[0])));
    }

    private static HostConnection of(HostConnection connection) {
        return intercept(
                HostConnection.class,
                connection,
                "submit",
                arguments ->
                        submit(
                                connection,
                                (IoRequest) arguments[0],
                                (Long) arguments[1],
                                (Consumer<IoResult>) arguments[2]));
    }

    private static long submit(
            HostConnection connection, IoRequest request, long stamp, Consumer<IoResult> done) {
        return connection.submit(
                request,
                stamp,
                result -> {
                    if (result.equals(new IoResult.Failed(IoError.FENCED))) {
                        submit(connection, request, connection.stamp(), done);
                    } else {
                        done.accept(result);
                    }
                });
    }

    /** A proxy that replaces one method, and delegates all others. */
    private static <T> T intercept(
            Class<T> type,
            T delegate,
            String name,
            Function<Object[], @Nullable Object> replacement) {
        return type.cast(
                Proxy.newProxyInstance(
                        type.getClassLoader(),
                        new Class<?>[] {type},
                        (_, method, arguments) -> {
                            if (method.getName().equals(name)) {
                                return replacement.apply(arguments);
                            }
                            try {
                                return method.invoke(delegate, arguments);
                            } catch (InvocationTargetException e) {
                                throw e.getCause();
                            }
                        }));
    }
}
