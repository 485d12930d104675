package io.ashlar.volume.ingress;

import io.ashlar.common.VolumeId;
import io.ashlar.metadata.hosts.ViewReport;
import io.ashlar.metadata.hosts.ViewReport.Access;
import io.ashlar.metadata.state.ControlState;
import io.ashlar.metadata.volumes.VolumeRecord;
import io.ashlar.volume.IoError;
import io.ashlar.volume.ingress.context.IngressContext;
import io.ashlar.volume.rules.FenceRules.Rule;
import io.ashlar.volume.rules.LoneServer;
import io.ashlar.volume.views.ReportedSession;
import io.ashlar.volume.views.ViewReporter;
import java.util.ArrayDeque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Holds a session's commands until the control state records that its host uses the volume
 * (docs/dev/protocol.md, "Stale views"). Owned by the volume shard.
 */
final class UseGate {
    private record Key(AssociationState association, VolumeId volume) {}

    private record Waiter(Access access, long sinceNanos, Consumer<@Nullable IoError> done) {}

    private final IngressContext context;
    private final ViewReporter reporter;

    /** Each in arrival order. Bounded by the front ends' command windows. */
    private final Map<Key, ArrayDeque<Waiter>> waiting = new LinkedHashMap<>();

    UseGate(IngressContext context, ViewReporter reporter) {
        this.context = context;
        this.reporter = reporter;
    }

    /** Whether a command may proceed without {@link #await}. */
    boolean isOpen(AssociationState association, VolumeId volume, boolean isWrite) {
        return association.hasUsed(context.metadata().state(), volume, isWrite)
                && (waiting.isEmpty() || !waiting.containsKey(new Key(association, volume)));
    }

    /**
     * @param done gets null once the use is recorded, perhaps from inside this call
     */
    void await(
            AssociationState association,
            VolumeId volume,
            Access access,
            Consumer<@Nullable IoError> done) {
        var key = new Key(association, volume);
        ArrayDeque<Waiter> line = waiting.computeIfAbsent(key, _ -> new ArrayDeque<>());
        line.add(new Waiter(access, context.clock().nanos(), done));
        if (line.size() == 1) {
            advance(key, line);
        }
    }

    /** Called when the view has changed, after a report, and periodically. */
    void review() {
        if (!waiting.isEmpty()) {
            List.copyOf(waiting.entrySet())
                    .forEach(each -> advance(each.getKey(), each.getValue()));
        }
    }

    private void advance(Key key, ArrayDeque<Waiter> line) {
        while (!line.isEmpty()) {
            Waiter first = line.getFirst();
            ControlState view = context.metadata().state();
            VolumeRecord volume = view.volumes().get(key.volume());
            IoError error = null;
            if (key.association().isClosing) {
                error = IoError.ABORTED;
            } else if (volume == null || !key.association().sees(view, volume)) {
                error = IoError.NO_SUCH_VOLUME;
            } else if (!admits(key.association(), view, volume, first.access())) {
                long waitedNanos = context.clock().nanos() - first.sinceNanos();
                if (waitedNanos <= context.settings().ageMax().toNanos()) {
                    return;
                }
                error = context.metadata().isInTouch() ? IoError.FENCED : IoError.UNREACHABLE;
            }
            line.removeFirst().done().accept(error);
        }
        waiting.remove(key, line);
    }

    /** Requests the record if it is missing. */
    private boolean admits(
            AssociationState association, ControlState view, VolumeRecord volume, Access access) {
        boolean isWrite = access == Access.WRITE;
        if (association.hasUsed(view, volume.id(), isWrite)) {
            return true;
        }
        ReportedSession session = association.port.reported();
        if (session != null) {
            ViewReport.Use use = session.useOf(view, volume, access);
            boolean isRecorded = session.isRecorded(view, use);
            if (!isRecorded
                    || (access != Access.CAPACITY && !session.isPathRecorded(view, volume.id()))) {
                reporter.request(session, use);
            }
            if (!isRecorded && !mayRecordLater(view)) {
                return false;
            }
        }
        if (access != Access.CAPACITY) {
            association.onUsed(volume.id(), isWrite);
        }
        return true;
    }

    /**
     * The last of two servers has no majority, and no other node can serve the volume meanwhile.
     */
    private boolean mayRecordLater(ControlState view) {
        return !ViewReporter.isActive(view)
                || !context.rules().has(Rule.USE_RECORDED)
                || (!context.metadata().isInTouch()
                        && LoneServer.servesAlone(view, context.post().self()));
    }
}
