package io.ashlar.volume.views;

import io.ashlar.common.NodeId;
import io.ashlar.common.ProcessId;
import io.ashlar.common.Shard;
import io.ashlar.common.time.Clock;
import io.ashlar.metadata.MetadataClient;
import io.ashlar.metadata.hosts.HostCommand;
import io.ashlar.metadata.hosts.HostView;
import io.ashlar.metadata.hosts.ViewReport;
import io.ashlar.metadata.hosts.ViewReport.Change;
import io.ashlar.metadata.hosts.ViewReport.Event;
import io.ashlar.metadata.hosts.ViewReport.SessionId;
import io.ashlar.metadata.hosts.Viewer;
import io.ashlar.metadata.hosts.ViewerId;
import io.ashlar.metadata.model.Outcome;
import io.ashlar.metadata.state.ControlState;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Records this node's sessions and their uses of volumes in the control state. One report is in
 * flight at a time, so that reports apply in order. Owned by the first volume loop.
 */
public final class ViewReporter {
    private static final int ENTRIES_MAX = 1024;

    /** A logout is answered once it is recorded, so that a following command sees it. */
    private static final long LOGOUT_WAIT_NANOS = 1_000_000_000L;

    private record Pending(Change change, Runnable done) {}

    private final ProcessId self;
    private final Clock clock;
    private final Shard shard;
    private final MetadataClient metadata;
    private final Supplier<SortedSet<NodeId>> alive;
    private final Runnable onReported;
    private final Map<ReportedSession, QuietWatch> open = new LinkedHashMap<>();

    /** Open since before the cluster recorded views, so their hosts' devices may be older still. */
    private final Set<ReportedSession> early = new LinkedHashSet<>();

    private final Set<ViewReport.Use> uses = new LinkedHashSet<>();
    private final Set<ViewReport.Quiet> quiet = new LinkedHashSet<>();
    private final List<Pending> changes = new ArrayList<>();
    private HostCommand.@Nullable ReportViews inFlight;
    private boolean needsRetry;
    private long roundNanos;

    /**
     * @param alive the nodes that this one hears
     * @param onReported runs after each report
     */
    public ViewReporter(
            ProcessId self,
            Clock clock,
            Shard shard,
            MetadataClient metadata,
            Supplier<SortedSet<NodeId>> alive,
            Runnable onReported) {
        this.self = self;
        this.clock = clock;
        this.shard = shard;
        this.metadata = metadata;
        this.alive = alive;
        this.onReported = onReported;
        this.roundNanos = clock.nanos();
    }

    /** Whether the cluster records views. Until then, uses are kept here. */
    public static boolean isActive(ControlState view) {
        return view.versions().isFormat6();
    }

    public void onOpened(ReportedSession session) {
        assert shard.isCurrent();
        open.put(session, new QuietWatch(session));
        if (!isActive(metadata.state())) {
            early.add(session);
        }
        if (!isLoggingOut(session.id())) {
            session.trustRecord();
        }
        reopen(session);
        report();
    }

    /** Requests the record of a use. Any thread. */
    public void request(ReportedSession session, ViewReport.Use use) {
        shard.execute(() -> {
            if (open.containsKey(session)) {
                uses.add(use);
                report();
            }
        });
    }

    /** Called once none of the session's commands can take effect. Any thread. */
    public void onLost(ReportedSession session) {
        shard.execute(() -> end(session, Event.LOST, () -> {}));
    }

    /**
     * Like {@link #onLost}, for a session that its host has ended.
     *
     * @param done runs once, on this loop
     */
    public void onLoggedOut(ReportedSession session, Runnable done) {
        var isDone = new AtomicBoolean();
        Runnable once =
                () -> {
                    if (!isDone.getAndSet(true)) {
                        done.run();
                    }
                };
        shard.execute(() -> {
            if (end(session, Event.LOGGED_OUT, once) && metadata.isInTouch()) {
                shard.schedule(LOGOUT_WAIT_NANOS, once);
            } else {
                once.run();
            }
        });
    }

    /** Returns whether the end needs a report, after which {@code done} runs. */
    private boolean end(ReportedSession session, Event event, Runnable done) {
        SessionId id = session.id();
        early.remove(session);
        if (open.remove(session) == null
                || open.keySet().stream().anyMatch(other -> other.id().equals(id))) {
            return false;
        }
        boolean isActive = isActive(metadata.state());
        if (event == Event.LOGGED_OUT || !isActive) {
            uses.removeIf(use -> use.session().equals(id));
        }
        if (!isActive || !mayBeRecorded(id)) {
            return false;
        }
        changes.add(new Pending(new Change(id, event), done));
        report();
        return true;
    }

    private boolean mayBeRecorded(SessionId id) {
        return metadata.state().mappingBook().viewers().containsKey(id.viewer())
                || uses.stream().anyMatch(use -> use.session().equals(id))
                || (inFlight != null
                        && inFlight.uses().stream().anyMatch(use -> use.session().equals(id)));
    }

    private boolean isLoggingOut(SessionId id) {
        var logout = new Change(id, Event.LOGGED_OUT);
        return changes.stream().anyMatch(pending -> pending.change().equals(logout));
    }

    /** A session counts for its viewer's views even before it uses a volume. */
    private void reopen(ReportedSession session) {
        SessionId id = session.id();
        Viewer viewer = metadata.state().mappingBook().viewer(id.viewer());
        Change last =
                changes.stream()
                        .map(Pending::change)
                        .filter(change -> change.session().equals(id))
                        .reduce((_, later) -> later)
                        .orElse(null);
        boolean isOpen =
                last == null
                        ? viewer.isEmpty()
                                || viewer.sessions()
                                        .contains(new Viewer.Session(self, id.isid(), 0))
                        : last.event() == Event.OPENED;
        if (!isOpen) {
            changes.add(new Pending(new Change(id, Event.OPENED), () -> {}));
        }
    }

    public void onTimer() {
        if (!early.isEmpty() && isActive(metadata.state())) {
            assumeUses(metadata.state());
        }
        if (clock.nanos() - roundNanos >= QuietWatch.ROUND_NANOS) {
            roundNanos = clock.nanos();
            open.keySet().forEach(this::reopen);
            endRound(metadata.state());
        }
        if (needsRetry && inFlight != null) {
            needsRetry = false;
            submit(inFlight);
        }
        report();
    }

    /** The finalize assumes the uses of mapped volumes, but knows no host of an any-host volume. */
    private void assumeUses(ControlState view) {
        view.volumes().values().stream()
                .filter(volume -> volume.anyHostLun() >= 0)
                .forEach(volume ->
                        early.forEach(session ->
                                uses.add(session.useOf(view, volume, ViewReport.Access.READ))));
        early.clear();
    }

    /** A viewer is quiet on this node if all its sessions here are. */
    private void endRound(ControlState view) {
        Map<ViewerId, Set<ViewReport.Quiet>> byViewer = new TreeMap<>();
        open.forEach((session, watch) -> {
            ViewerId id = session.id().viewer();
            Set<ViewReport.Quiet> found = watch.endRound(view.mappingBook().viewer(id));
            Set<ViewReport.Quiet> common = byViewer.putIfAbsent(id, found);
            if (common != null) {
                common.retainAll(found);
            }
        });
        byViewer.forEach((id, found) ->
                found.stream()
                        .filter(each -> isNews(view.mappingBook().viewer(id), each))
                        .sorted(Comparator.comparing(ViewReport.Quiet::volume))
                        .forEach(quiet::add));
    }

    /** A report is repeated when the nodes that have not sent one no longer count. */
    private boolean isNews(Viewer viewer, ViewReport.Quiet entry) {
        HostView view = viewer.views().get(entry.volume());
        return view != null
                && (!view.quietNodes().contains(self.node())
                        || viewer.isQuiet(entry.viewer(), view, alive.get()));
    }

    private void report() {
        if (inFlight != null
                || (uses.isEmpty() && changes.isEmpty() && quiet.isEmpty())
                || !isActive(metadata.state())) {
            return;
        }
        List<ViewReport.Use> taken = take(uses);
        // The end of a session must follow its uses.
        List<Change> ordered =
                changes.stream()
                        .limit(uses.isEmpty() ? ENTRIES_MAX : 0)
                        .map(Pending::change)
                        .toList();
        inFlight = new HostCommand.ReportViews(self, taken, ordered, take(quiet), alive.get());
        submit(inFlight);
    }

    private static <T> List<T> take(Collection<T> entries) {
        List<T> taken = entries.stream().limit(ENTRIES_MAX).toList();
        taken.forEach(entries::remove);
        return taken;
    }

    private void submit(HostCommand.ReportViews report) {
        metadata.submit(report, shard, outcome -> onOutcome(report, outcome));
    }

    private void onOutcome(HostCommand.ReportViews report, Outcome outcome) {
        if (!(outcome instanceof Outcome.Applied)) {
            needsRetry = true;
            return;
        }
        inFlight = null;
        List<Pending> sent = changes.subList(0, report.changes().size());
        List<Pending> applied = List.copyOf(sent);
        sent.clear();
        // Requests that were repeated while the report was in flight
        report.uses().forEach(uses::remove);
        for (ReportedSession session : open.keySet()) {
            if (!isLoggingOut(session.id())) {
                session.trustRecord();
            }
        }
        applied.forEach(pending -> pending.done().run());
        onReported.run();
        report();
    }
}
