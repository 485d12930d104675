package io.ashlar.cli.transport;

import io.ashlar.api.Call;
import io.ashlar.api.Response;
import io.ashlar.common.Sizes;
import io.ashlar.common.files.NativeLibraries;
import io.netty.bootstrap.Bootstrap;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.PooledByteBufAllocator;
import io.netty.buffer.Unpooled;
import io.netty.buffer.UnpooledByteBufAllocator;
import io.netty.channel.AdaptiveRecvByteBufAllocator;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.netty.handler.codec.http.DefaultFullHttpRequest;
import io.netty.handler.codec.http.FullHttpRequest;
import io.netty.handler.codec.http.HttpClientCodec;
import io.netty.handler.codec.http.HttpContent;
import io.netty.handler.codec.http.HttpDecoderConfig;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaderValues;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpObject;
import io.netty.handler.codec.http.HttpResponse;
import io.netty.handler.codec.http.HttpUtil;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.handler.codec.http.LastHttpContent;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslHandler;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.io.EOFException;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpHeaders;
import java.net.http.HttpTimeoutException;
import java.time.Duration;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import javax.net.ssl.SSLException;
import javax.net.ssl.TrustManager;
import org.jspecify.annotations.Nullable;

/**
 * Sends the calls that carry a piece of a volume, on Netty and BoringSSL. The JDK's HTTP client
 * takes several times the CPU time for them. Thread-safe.
 */
public final class DataClient {
    private static final int THREADS_MAX = 4;
    private static final int READ_BYTES = 256 << 10;
    private static final int BODY_BYTES_MAX = 2 * Sizes.PAYLOAD_BYTES_MAX;

    /** With a small heap, Netty's default allocator does not pool buffers of these sizes. */
    private static final ByteBufAllocator BUFFERS = PooledByteBufAllocator.DEFAULT;

    private final @Nullable SslContext tls;
    private final String token;
    private final Bootstrap bootstrap;
    private final Map<URI, Deque<Connection>> idle = new ConcurrentHashMap<>();

    /**
     * @param trust null if no node uses HTTPS
     * @param token sent only over HTTPS; may be empty
     */
    public DataClient(@Nullable TrustManager trust, String token, Duration connectTimeout)
            throws SSLException {
        NativeLibraries.prepare(List.of());
        this.tls = trust == null ? null : SslContextBuilder.forClient().trustManager(trust).build();
        this.token = token;
        int threads = Math.clamp(Runtime.getRuntime().availableProcessors() / 2, 1, THREADS_MAX);
        this.bootstrap =
                new Bootstrap()
                        .group(
                                new MultiThreadIoEventLoopGroup(
                                        threads,
                                        new DefaultThreadFactory("data", true),
                                        NioIoHandler.newFactory()))
                        .channel(NioSocketChannel.class)
                        .option(ChannelOption.ALLOCATOR, BUFFERS)
                        .option(
                                ChannelOption.CONNECT_TIMEOUT_MILLIS,
                                (int) connectTimeout.toMillis())
                        .option(
                                ChannelOption.RECVBUF_ALLOCATOR,
                                new AdaptiveRecvByteBufAllocator(1 << 10, 1 << 10, READ_BYTES));
    }

    /** Makes one attempt. An error status is a response, not an exception. */
    public Response send(URI node, Call<?> call, Duration timeout)
            throws IOException, InterruptedException {
        Deque<Connection> pool = idle.computeIfAbsent(node, _ -> new ConcurrentLinkedDeque<>());
        Connection connection = pool.poll();
        while (connection != null && !connection.channel.isActive()) {
            connection = pool.poll();
        }
        if (connection == null) {
            connection = new Connection(node);
        }
        boolean isAnswered = false;
        try {
            URI uri = URI.create(node + call.target());
            Response response =
                    connection
                            .exchange(uri, request(uri, call))
                            .get(timeout.toNanos(), TimeUnit.NANOSECONDS);
            isAnswered = true;
            pool.push(connection);
            return response;
        } catch (ExecutionException e) {
            throw e.getCause() instanceof IOException cause ? cause : new IOException(e.getCause());
        } catch (TimeoutException _) {
            throw new HttpTimeoutException("timed out");
        } finally {
            if (!isAnswered) {
                var _ = connection.channel.close();
            }
        }
    }

    private FullHttpRequest request(URI uri, Call<?> call) {
        var request =
                new DefaultFullHttpRequest(
                        HttpVersion.HTTP_1_1,
                        HttpMethod.valueOf(call.method()),
                        uri.getRawPath() + "?" + uri.getRawQuery(),
                        call.body() instanceof byte[] body
                                ? BUFFERS.directBuffer(body.length).writeBytes(body)
                                : Unpooled.EMPTY_BUFFER);
        request.headers()
                .set(HttpHeaderNames.HOST, uri.getRawAuthority())
                .set(HttpHeaderNames.CONTENT_TYPE, HttpHeaderValues.APPLICATION_OCTET_STREAM)
                .set(HttpHeaderNames.CONTENT_LENGTH, request.content().readableBytes());
        if (isSecure(uri) && !token.isEmpty()) {
            request.headers().set(HttpHeaderNames.AUTHORIZATION, "Bearer " + token);
        }
        return request;
    }

    private static boolean isSecure(URI uri) {
        return uri.getScheme().equals("https");
    }

    private record Exchange(URI uri, CompletableFuture<Response> response) {}

    /** Carries one exchange at a time. */
    private final class Connection extends SimpleChannelInboundHandler<HttpObject> {
        private final ChannelFuture connected;
        private final Channel channel;
        private volatile @Nullable Exchange current;
        private @Nullable HttpResponse head;
        private ByteBuf body = Unpooled.EMPTY_BUFFER;

        Connection(URI node) {
            int port = node.getPort() >= 0 ? node.getPort() : isSecure(node) ? 443 : 80;
            var pipeline =
                    new ChannelInitializer<Channel>() {
                        @Override
                        protected void initChannel(Channel created) {
                            if (isSecure(node)) {
                                SslHandler handler =
                                        Objects.requireNonNull(tls)
                                                .newHandler(BUFFERS, node.getHost(), port);
                                handler.setWrapDataSize(
                                        0); // a body in one buffer, not one for each record
                                created.pipeline().addLast(handler);
                            }
                            created.pipeline()
                                    .addLast(
                                            new HttpClientCodec(
                                                    new HttpDecoderConfig()
                                                            .setMaxChunkSize(BODY_BYTES_MAX),
                                                    false,
                                                    false),
                                            Connection.this);
                        }
                    };
            connected = bootstrap.clone().handler(pipeline).connect(node.getHost(), port);
            channel = connected.channel();
        }

        CompletableFuture<Response> exchange(URI uri, FullHttpRequest request) {
            var exchange = new Exchange(uri, new CompletableFuture<>());
            ChannelFutureListener onSent =
                    sent -> {
                        if (!sent.isSuccess()) {
                            exchange.response.completeExceptionally(sent.cause());
                        }
                    };
            current = exchange;
            connected.addListener(_ -> {
                if (connected.isSuccess()) {
                    channel.writeAndFlush(request).addListener(onSent);
                } else {
                    request.release();
                    exchange.response.completeExceptionally(connected.cause());
                }
            });
            return exchange.response;
        }

        @Override
        protected void channelRead0(ChannelHandlerContext context, HttpObject part)
                throws IOException {
            Exchange exchange = current;
            if (exchange == null
                    || exchange.response.isDone()
                    || part.decoderResult().isFailure()) {
                throw new IOException("malformed HTTP response", part.decoderResult().cause());
            }
            if (part instanceof HttpResponse response) {
                head = response;
                body =
                        UnpooledByteBufAllocator.DEFAULT.heapBuffer(
                                Math.clamp(
                                        HttpUtil.getContentLength(response, 0L), 0, BODY_BYTES_MAX),
                                BODY_BYTES_MAX);
            }
            if (part instanceof HttpContent content) {
                body.writeBytes(content.content());
            }
            if (part instanceof LastHttpContent && head != null) {
                if (!HttpUtil.isKeepAlive(head)) {
                    var _ = context.close();
                }
                Map<String, List<String>> headers = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);
                for (String name : head.headers().names()) {
                    headers.put(name, head.headers().getAll(name));
                }
                exchange.response.complete(
                        new Response(
                                exchange.uri,
                                head.status().code(),
                                HttpHeaders.of(headers, (_, _) -> true),
                                ByteBufUtil.getBytes(body, 0, body.readableBytes(), false)));
            }
        }

        @Override
        public void channelInactive(ChannelHandlerContext context) {
            exceptionCaught(context, new EOFException("the connection was closed"));
        }

        @Override
        public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
            Exchange exchange = current;
            if (exchange != null) {
                exchange.response.completeExceptionally(cause);
            }
            var _ = context.close();
        }
    }
}
