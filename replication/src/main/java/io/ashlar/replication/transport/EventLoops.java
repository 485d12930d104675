package io.ashlar.replication.transport;

import io.netty.channel.EventLoopGroup;
import io.netty.channel.IoEventLoop;
import io.netty.channel.IoHandlerFactory;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.ServerChannel;
import io.netty.channel.SingleThreadIoEventLoop;
import io.netty.channel.epoll.Epoll;
import io.netty.channel.epoll.EpollIoHandler;
import io.netty.channel.epoll.EpollServerSocketChannel;
import io.netty.channel.epoll.EpollSocketChannel;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.SocketChannel;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.netty.util.concurrent.FastThreadLocalThread;
import io.netty.util.concurrent.RejectedExecutionHandlers;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Creates single-threaded event loops, using epoll if available and the JDK's selector otherwise.
 */
final class EventLoops {
    static final boolean EPOLL = Epoll.isAvailable();

    /** Longest wait for a loop's last tasks at shutdown. */
    private static final int SHUTDOWN_SECONDS_MAX = 5;

    /**
     * How long a loop runs tasks before it polls its sockets and timers again. With Netty's default
     * of a second, the links of a busy loop would appear broken.
     */
    private static final long TASKS_MILLIS_MAX = 10;

    private EventLoops() {}

    /** Creates loops on threads named {@code namePrefix-0}, {@code namePrefix-1} and so on. */
    static EventLoopGroup create(int count, String namePrefix) {
        IoHandlerFactory io = EPOLL ? EpollIoHandler.newFactory() : NioIoHandler.newFactory();
        AtomicInteger named = new AtomicInteger();
        return new MultiThreadIoEventLoopGroup(
                count,
                task -> {
                    String name = namePrefix + "-" + named.getAndIncrement();
                    Thread thread = new FastThreadLocalThread(task, name);
                    thread.setDaemon(true);
                    return thread;
                },
                io) {
            @Override
            protected IoEventLoop newChild(
                    Executor executor, IoHandlerFactory handlers, Object... arguments) {
                return new SingleThreadIoEventLoop(
                        this,
                        executor,
                        handlers,
                        Integer.MAX_VALUE,
                        RejectedExecutionHandlers.reject(),
                        TASKS_MILLIS_MAX);
            }
        };
    }

    static Class<? extends SocketChannel> socketType() {
        return EPOLL ? EpollSocketChannel.class : NioSocketChannel.class;
    }

    static Class<? extends ServerChannel> listenerType() {
        return EPOLL ? EpollServerSocketChannel.class : NioServerSocketChannel.class;
    }

    /**
     * Lets the loops finish their queued tasks, then stops their threads. Must not be called on one
     * of them.
     */
    static void shutdown(EventLoopGroup loops) {
        loops.shutdownGracefully(0, SHUTDOWN_SECONDS_MAX, TimeUnit.SECONDS)
                .awaitUninterruptibly(SHUTDOWN_SECONDS_MAX, TimeUnit.SECONDS);
    }
}
