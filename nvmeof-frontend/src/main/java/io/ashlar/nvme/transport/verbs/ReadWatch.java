package io.ashlar.nvme.transport.verbs;

import io.netty.channel.EventLoop;
import io.netty.channel.IoEvent;
import io.netty.channel.IoEventLoop;
import io.netty.channel.IoRegistration;
import io.netty.channel.epoll.EpollIoHandle;
import io.netty.channel.epoll.EpollIoOps;
import io.netty.channel.unix.FileDescriptor;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/**
 * Runs a task on an epoll event loop while a file descriptor is readable. Confined to that loop.
 */
final class ReadWatch implements EpollIoHandle {
    private final FileDescriptor descriptor;
    private final Runnable onReadable;
    private @Nullable IoRegistration registration;

    ReadWatch(int descriptor, Runnable onReadable) {
        this.descriptor = new FileDescriptor(descriptor);
        this.onReadable = onReadable;
    }

    void start(EventLoop loop) throws IOException {
        var result = ((IoEventLoop) loop).register(this); // completes at once on the loop itself
        IoRegistration registered = result.getNow();
        if (registered == null) {
            throw new IOException("cannot wait for RDMA events: " + result.cause());
        }
        registration = registered;
        registered.submit(EpollIoOps.EPOLLIN);
    }

    @Override
    public FileDescriptor fd() {
        return descriptor;
    }

    @Override
    public void handle(IoRegistration ready, IoEvent event) {
        if (registration != null) {
            onReadable.run();
        }
    }

    /** Leaves the descriptor open. */
    @Override
    public void close() {
        IoRegistration registered = registration;
        registration = null;
        if (registered != null) {
            registered.cancel();
        }
    }
}
