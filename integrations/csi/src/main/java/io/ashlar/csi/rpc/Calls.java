package io.ashlar.csi.rpc;

import io.ashlar.common.PrintableText;
import io.grpc.Context;
import io.grpc.Status.Code;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Runs the handler of a call, and sends its result or failure. */
public final class Calls {
    private static final Logger LOG = LoggerFactory.getLogger(Calls.class);

    /** The status travels in a header, and clients limit their size. */
    private static final int MESSAGE_CHARACTERS_MAX = 2000;

    private static final Duration READY_POLL = Duration.ofMillis(10);

    /** Work that may block. */
    public interface Handler<T> {
        T run() throws IOException;
    }

    private interface Responder {
        void respond() throws IOException;
    }

    private Calls() {}

    /** For calls that change something, whose success is logged too. */
    public static <T> void change(String call, StreamObserver<T> observer, Handler<T> handler) {
        query(
                call,
                observer,
                () -> {
                    T response = handler.run();
                    LOG.info("{}: OK", PrintableText.escape(call));
                    return response;
                });
    }

    /**
     * @param call the method and its subject, for the log
     */
    public static <T> void query(String call, StreamObserver<T> observer, Handler<T> handler) {
        run(call, observer, () -> reply(observer, handler.run()));
    }

    /**
     * Runs a call with several responses.
     *
     * @param handler gets a function that sends one, and that blocks while the caller does not read
     */
    public static <T> void stream(
            String call, StreamObserver<T> observer, Consumer<Consumer<T>> handler) {
        var flow = (ServerCallStreamObserver<T>) observer;
        flow.setOnCancelHandler(() -> {}); // otherwise sending to a cancelled call throws
        run(
                call,
                observer,
                () -> {
                    handler.accept(response -> {
                        while (!flow.isReady()) {
                            checkNotCancelled();
                            LockSupport.parkNanos(READY_POLL.toNanos());
                        }
                        flow.onNext(response);
                    });
                    observer.onCompleted();
                });
    }

    private static void run(String call, StreamObserver<?> observer, Responder responder) {
        try {
            responder.respond();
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
