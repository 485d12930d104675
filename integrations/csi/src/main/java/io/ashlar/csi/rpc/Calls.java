package io.ashlar.csi.rpc;

import io.ashlar.common.PrintableText;
import io.grpc.BindableService;
import io.grpc.Context;
import io.grpc.MethodDescriptor;
import io.grpc.ServerServiceDefinition;
import io.grpc.ServiceDescriptor;
import io.grpc.Status.Code;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.ServerCalls;
import io.grpc.stub.StreamObserver;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Binds the calls of a gRPC service to their handlers, and sends their results or failures. The
 * server does not start if a call has no handler.
 */
public final class Calls implements BindableService {
    private static final Logger LOG = LoggerFactory.getLogger(Calls.class);

    /** The status travels in a header, and clients limit their size. */
    private static final int MESSAGE_CHARACTERS_MAX = 2000;

    private static final Duration READY_POLL = Duration.ofMillis(10);

    /** Work that may block. */
    public interface Handler<T> {
        T run() throws IOException;
    }

    /** The handler of a call with one response. */
    public interface Unary<Q, R> {
        R answer(Q request) throws IOException;
    }

    private interface Responder {
        void respond() throws IOException;
    }

    private final ServerServiceDefinition.Builder service;

    public Calls(ServiceDescriptor descriptor) {
        service = ServerServiceDefinition.builder(descriptor);
    }

    @Override
    public ServerServiceDefinition bindService() {
        return service.build();
    }

    /** Binds a call that always has the same response. */
    public <Q, R> Calls constant(MethodDescriptor<Q, R> method, R response) {
        return query(method, _ -> response);
    }

    public <Q, R> Calls query(MethodDescriptor<Q, R> method, Unary<Q, R> handler) {
        return unary(method, _ -> "", handler);
    }

    /**
     * @param subject of a request, for the log
     */
    public <Q, R> Calls query(
            MethodDescriptor<Q, R> method, Function<Q, String> subject, Unary<Q, R> handler) {
        return unary(method, request -> " " + subject.apply(request), handler);
    }

    /** Binds a call that changes something, whose success is logged too. */
    public <Q, R> Calls change(
            MethodDescriptor<Q, R> method, Function<Q, String> subject, Unary<Q, R> handler) {
        return query(
                method,
                subject,
                request -> {
                    R response = handler.answer(request);
                    LOG.info(
                            "{} {}: OK",
                            method.getBareMethodName(),
                            PrintableText.escape(subject.apply(request)));
                    return response;
                });
    }

    private <Q, R> Calls unary(
            MethodDescriptor<Q, R> method, Function<Q, String> suffix, Unary<Q, R> handler) {
        ServerCalls.UnaryMethod<Q, R> call =
                (request, observer) ->
                        run(
                                method.getBareMethodName() + suffix.apply(request),
                                observer,
                                () -> observer.onNext(handler.answer(request)));
        service.addMethod(method, ServerCalls.asyncUnaryCall(call));
        return this;
    }

    /**
     * Binds a call with several responses.
     *
     * @param handler gets a function that sends one, and that blocks while the caller does not read
     */
    public <Q, R> Calls stream(MethodDescriptor<Q, R> method, BiConsumer<Q, Consumer<R>> handler) {
        ServerCalls.ServerStreamingMethod<Q, R> call =
                (request, observer) -> {
                    var flow = (ServerCallStreamObserver<R>) observer;
                    flow.setOnCancelHandler(
                            () -> {}); // otherwise sending to a cancelled call throws
                    Consumer<R> send = response -> sendWhenReady(flow, response);
                    run(method.getBareMethodName(), flow, () -> handler.accept(request, send));
                };
        service.addMethod(method, ServerCalls.asyncServerStreamingCall(call));
        return this;
    }

    private static <R> void sendWhenReady(ServerCallStreamObserver<R> flow, R response) {
        while (!flow.isReady()) {
            checkNotCancelled();
            LockSupport.parkNanos(READY_POLL.toNanos());
        }
        flow.onNext(response);
    }

    private static void run(String call, StreamObserver<?> observer, Responder responder) {
        try {
            responder.respond();
            observer.onCompleted();
        } catch (CsiException e) {
            fail(call, observer, e.code(), e);
        } catch (IOException e) {
            fail(call, observer, Code.INTERNAL, e);
        } catch (RuntimeException e) {
            LOG.error("unexpected failure", e);
            fail(call, observer, Code.INTERNAL, e);
        }
    }

    public static <T> void reply(StreamObserver<T> observer, T response) {
        observer.onNext(response);
        observer.onCompleted();
    }

    private static void fail(String call, StreamObserver<?> observer, Code code, Exception error) {
        String message = CsiException.describe(error);
        LOG.warn("{}: {}: {}", PrintableText.escape(call), code, message);
        String shortened = message.substring(0, Math.min(message.length(), MESSAGE_CHARACTERS_MAX));
        observer.onError(code.toStatus().withDescription(shortened).asRuntimeException());
    }

    /**
     * Ends the current call if its caller has given up, and may have asked for the opposite since.
     */
    public static void checkNotCancelled() {
        if (Context.current().isCancelled()) {
            throw new CsiException(Code.CANCELLED, "the caller has cancelled the call");
        }
    }
}
