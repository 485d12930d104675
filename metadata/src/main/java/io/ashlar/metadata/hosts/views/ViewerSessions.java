package io.ashlar.metadata.hosts.views;

import io.ashlar.common.ProcessId;
import io.ashlar.metadata.cluster.NodeRecord;
import io.ashlar.metadata.hosts.HostView;
import io.ashlar.metadata.hosts.MappingBook;
import io.ashlar.metadata.hosts.ViewReport;
import io.ashlar.metadata.hosts.Viewer;
import io.ashlar.metadata.hosts.Viewer.Session;
import io.ashlar.metadata.hosts.ViewerId;
import io.ashlar.metadata.model.Limits;
import io.ashlar.metadata.model.SortedMaps;
import io.ashlar.metadata.rules.Step;
import io.ashlar.metadata.state.ControlState;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Tracks the sessions of viewers. A view ends when all sessions that may have it have logged out.
 */
public final class ViewerSessions {
    private ViewerSessions() {}

    /** Marks the sessions of processes that were replaced or removed as lost. */
    public static ControlState tidied(ControlState before, ControlState after, long index) {
        if (SortedMaps.changedKeys(before.nodes(), after.nodes()).isEmpty()) {
            return after;
        }
        MappingBook book = after.mappingBook();
        for (var entry : after.mappingBook().viewers().entrySet()) {
            for (Session session : entry.getValue().sessions()) {
                NodeRecord node = after.nodes().get(session.process().node());
                if (session.isOpen()
                        && (node == null || !node.process().equals(session.process()))) {
                    book = lost(book, entry.getKey(), session, index);
                }
            }
        }
        return after.withMappingBook(book);
    }

    static MappingBook changed(
            MappingBook book, ProcessId process, ViewReport.Change change, Step step) {
        ViewerId id = change.session().viewer();
        String isid = change.session().isid();
        Viewer viewer = book.viewer(id);
        Session session = viewer.session(process.node(), isid).orElse(null);
        return switch (change.event()) {
            case OPENED -> book.withViewer(id, opened(viewer, process, isid));
            case LOST ->
                    session == null || !session.isOpen()
                            ? book
                            : lost(book, id, session, step.index());
            case LOGGED_OUT ->
                    book.withViewer(
                            id,
                            pruned(
                                    without(opened(viewer, process, isid), process, isid),
                                    step.state()));
        };
    }

    static Viewer opened(Viewer viewer, ProcessId process, String isid) {
        var open = new Session(process, isid, 0);
        return viewer.sessions().contains(open) ? viewer : with(viewer, open).withIsAssumed(false);
    }

    private static Viewer with(Viewer viewer, Session session) {
        List<Session> sessions =
                new ArrayList<>(without(viewer, session.process(), session.isid()).sessions());
        sessions.add(session);
        return viewer.withSessions(List.copyOf(sessions));
    }

    private static Viewer without(Viewer viewer, ProcessId process, String isid) {
        return viewer.withSessions(
                viewer.sessions().stream().filter(each -> !each.is(process.node(), isid)).toList());
    }

    private static MappingBook lost(MappingBook book, ViewerId id, Session session, long index) {
        Viewer viewer =
                with(book.viewer(id), new Session(session.process(), session.isid(), index));
        List<Session> lost = viewer.sessions().stream().filter(each -> !each.isOpen()).toList();
        if (lost.size() > Limits.LOST_SESSIONS_MAX) {
            Session oldest = lost.getFirst();
            viewer =
                    without(viewer, oldest.process(), oldest.isid())
                            .withLostIndex(Math.max(viewer.lostIndex(), oldest.lostIndex()));
        }
        MappingBook next = book;
        // QEMU reconnects with a new ISID, so its newest lost session replaces the earlier ones.
        for (var other : book.viewersOf(id.initiator()).entrySet()) {
            if (id.isProgram()
                    && other.getKey().isProgram()
                    && !other.getKey().equals(id)
                    && !other.getValue().isConnected()
                    && covers(viewer, other.getValue())) {
                next = next.withViewer(other.getKey(), Viewer.NONE);
                viewer = viewer.withLostIndex(index);
            }
        }
        return next.withViewer(id, viewer);
    }

    /** Whether a viewer refuses every change that another one does. */
    private static boolean covers(Viewer viewer, Viewer other) {
        return other.views().entrySet().stream()
                        .allMatch(each ->
                                each.getValue().isValid()
                                        && viewer.views().get(each.getKey())
                                                instanceof HostView view
                                        && (each.getValue().status() == HostView.Status.VALID
                                                || view.status() != HostView.Status.VALID))
                && other.luns().entrySet().stream()
                        .allMatch(each ->
                                viewer.luns().get(each.getKey()) instanceof Viewer.Device device
                                        && device.volume().equals(each.getValue().volume()));
    }

    /** A session on a removed node cannot log out, so it ends with the last one that can. */
    private static Viewer pruned(Viewer former, ControlState state) {
        if (former.isConnected()) {
            return former;
        }
        Viewer viewer =
                former.withSessions(
                        former.sessions().stream()
                                .filter(each -> state.nodes().containsKey(each.process().node()))
                                .toList());
        var views = new TreeMap<>(viewer.views());
        views.values().removeIf(view -> !viewer.mayHave(view.sinceIndex()));
        var luns = new TreeMap<>(viewer.luns());
        luns.values().removeIf(device -> !viewer.mayHave(device.sinceIndex()));
        return viewer.withViews(SortedMaps.copyOf(views)).withLuns(SortedMaps.copyOf(luns));
    }

    /** At the limit, a new viewer replaces the one that has been disconnected for longest. */
    static MappingBook withRoomFor(MappingBook book, ViewerId id) {
        if (book.viewers().size() < Limits.VIEWERS_MAX || book.viewers().containsKey(id)) {
            return book;
        }
        return book.viewers().entrySet().stream()
                .filter(each -> !each.getValue().isConnected())
                .min(Comparator.comparingLong(each -> newestLoss(each.getValue())))
                .map(Map.Entry::getKey)
                .map(oldest -> book.withViewer(oldest, Viewer.NONE))
                .orElse(book);
    }

    private static long newestLoss(Viewer viewer) {
        return viewer.sessions().stream()
                .mapToLong(Session::lostIndex)
                .reduce(viewer.lostIndex(), Math::max);
    }
}
