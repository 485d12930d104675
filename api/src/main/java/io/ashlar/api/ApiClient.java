package io.ashlar.api;

import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpResponse.BodyHandler;
import java.net.http.HttpResponse.BodyHandlers;
import java.net.http.HttpResponse.BodySubscribers;
import java.net.http.HttpTimeoutException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import javax.net.ssl.SSLContext;

/**
 * The client of a node's API. It makes one attempt at one node: whether and where to retry depends
 * on the caller. An error status is a response, not an exception. Thread-safe.
 */
public final class ApiClient implements AutoCloseable {
    private final HttpClient http;

    /**
     * @param connectTimeout includes the TLS handshake
     */
    public ApiClient(SSLContext tls, Duration connectTimeout) {
        this(tls, connectTimeout, HttpClient.newBuilder());
    }

    public ApiClient(SSLContext tls, Duration connectTimeout, Executor executor) {
        this(tls, connectTimeout, HttpClient.newBuilder().executor(executor));
    }

    private ApiClient(SSLContext tls, Duration connectTimeout, HttpClient.Builder builder) {
        http =
                builder.version(HttpClient.Version.HTTP_1_1)
                        .sslContext(tls)
                        .connectTimeout(connectTimeout)
                        .build();
    }

    /** The request's timeout does not cover the response's body. */
    public Response send(URI node, Request request) throws IOException, InterruptedException {
        return Response.of(http.send(request.to(node), BodyHandlers.ofByteArray()));
    }

    /** Fails if the whole response takes longer, or is larger, than this. */
    public Response send(URI node, Request request, Duration timeMax, long bytesMax)
            throws IOException, InterruptedException {
        var pending =
                http.sendAsync(
                        request.to(node),
                        BodyHandlers.limiting(BodyHandlers.ofByteArray(), bytesMax));
        try {
            return Response.of(pending.get(timeMax.toNanos(), TimeUnit.NANOSECONDS));
        } catch (ExecutionException e) {
            throw e.getCause() instanceof IOException cause ? cause : new IOException(e.getCause());
        } catch (TimeoutException _) {
            throw new HttpTimeoutException("timed out");
        } finally {
            pending.cancel(true);
        }
    }

    /** Writes the body of a successful response into an existing file. */
    public Response download(URI node, Request request, Path file)
            throws IOException, InterruptedException {
        BodyHandler<byte[]> handler =
                head ->
                        head.statusCode() / 100 == 2
                                ? BodySubscribers.mapping(
                                        BodySubscribers.ofFile(
                                                file,
                                                StandardOpenOption.WRITE,
                                                StandardOpenOption.TRUNCATE_EXISTING),
                                        _ -> new byte[0])
                                : BodySubscribers.ofByteArray();
        return Response.of(http.send(request.to(node), handler));
    }

    /** Aborts the requests in flight. */
    @Override
    public void close() {
        http.shutdownNow();
    }
}
