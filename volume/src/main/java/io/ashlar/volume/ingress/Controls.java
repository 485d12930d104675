package io.ashlar.volume.ingress;

import io.ashlar.common.ProcessId;
import io.ashlar.common.Shard;
import io.ashlar.common.VolumeId;
import io.ashlar.metadata.state.ControlState;
import io.ashlar.metadata.volumes.VolumeRecord;
import io.ashlar.volume.ingress.context.IngressContext;
import io.ashlar.volume.wire.ToIngress;
import io.ashlar.volume.wire.ToOwner;
import java.time.Duration;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Control requests, which make an owner drop or complete commands. Each is resent to the volume's
 * current owner until a serving owner confirms it; by then, the commands of earlier owners have
 * completed (docs/dev/protocol.md, "Access epochs"). Owned by the volume shard.
 */
final class Controls {
    private static final Logger LOG = LoggerFactory.getLogger(Controls.class);

    /** Hosts expect an abort to complete within this time. */
    private static final long SLOW_NANOS = 1_000_000_000L;

    private static final class Call {
        final ToOwner.Control message;
        final Runnable done;
        final long nanos;
        @Nullable ProcessId sentTo;

        /** Whether the delay has been logged. */
        boolean isExplained;

        Call(ToOwner.Control message, Runnable done, long nanos) {
            this.message = message;
            this.done = done;
            this.nanos = nanos;
        }
    }

    private final IngressContext context;
    private final SortedMap<Long, Call> calls = new TreeMap<>();

    Controls(IngressContext context) {
        this.context = context;
    }

    /**
     * @param done runs when a serving owner has confirmed, or the volume was deleted; never from
     *     inside this call
     */
    void request(
            VolumeId volume,
            ToOwner.Scope scope,
            String host,
            long association,
            long subject,
            Runnable done) {
        long id = context.numbers().next();
        request(new ToOwner.Control(id, volume, scope, host, association, subject), done);
    }

    /** See {@link io.ashlar.volume.HostFencing#fenceUnmapped}. */
    void fenceUnmapped(VolumeId volume, Duration timeout, Consumer<Boolean> done) {
        long id = context.numbers().next();
        Shard.Cancellable timer =
                context.shard()
                        .schedule(
                                timeout.toNanos(),
                                () -> {
                                    if (calls.remove(id) != null) {
                                        done.accept(false);
                                    }
                                });
        request(
                ToOwner.Control.unmapFence(id, volume),
                () -> {
                    timer.cancel();
                    done.accept(true);
                });
    }

    private void request(ToOwner.Control message, Runnable done) {
        Call call = new Call(message, done, context.clock().nanos());
        calls.put(message.id(), call);
        if (context.metadata().state().volumes().containsKey(message.volume())) {
            send(call);
        } else {
            context.shard().execute(this::resend);
        }
    }

    void onDone(ProcessId from, ToIngress.ControlDone answer) {
        Call call = calls.get(answer.id());
        if (call == null || !from.equals(call.sentTo)) {
            return;
        }
        if (answer.done()) {
            calls.remove(answer.id());
            call.done.run();
        } else {
            call.sentTo = null; // resent shortly, to the owner at that time
        }
    }

    /** Marks the requests to a peer for resending, since they or their replies may be lost. */
    void onStreamLost(ProcessId peer) {
        for (Call call : calls.values()) {
            if (peer.equals(call.sentTo)) {
                call.sentTo = null;
            }
        }
    }

    /** Resends requests whose owner changed, declined, or lost its stream. */
    void resend() {
        for (Call call : List.copyOf(calls.values())) {
            ControlState view = context.metadata().state();
            VolumeRecord volume = view.volumes().get(call.message.volume());
            if (volume == null) {
                // A view that is older than the volume does not show that it was deleted.
                if (!call.message.isUnmapFence()
                        || call.message.volume().value() < view.nextVolumeId()) {
                    calls.remove(call.message.id());
                    call.done.run();
                }
            } else if (!volume.owner().equals(call.sentTo)) {
                send(call);
            }
        }
    }

    /** Resends requests, and logs why an abort is late. */
    void onTimer() {
        resend();
        long now = context.clock().nanos();
        for (Call call : calls.values()) {
            ToOwner.Control message = call.message;
            if (message.scope().isPromise()
                    && !message.isUnmapFence()
                    && !call.isExplained
                    && now - call.nanos >= SLOW_NANOS) {
                call.isExplained = true;
                ProcessId asked = call.sentTo;
                LOG.warn(
                        "{}: {} by {} is not answered after {} s: {}",
                        message.volume(),
                        message.scope(),
                        message.host(),
                        TimeUnit.NANOSECONDS.toSeconds(now - call.nanos),
                        asked == null
                                ? "no node serving the volume has been reached yet"
                                : "it waits for " + asked + ", whose log says why if it serves it");
            }
        }
    }

    private void send(Call call) {
        VolumeRecord volume = context.metadata().state().volumes().get(call.message.volume());
        if (volume != null && context.post().send(volume.owner().node(), call.message)) {
            call.sentTo = volume.owner();
        }
    }
}
