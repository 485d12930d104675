package io.ashlar.metadata.hosts.views;

import io.ashlar.common.NodeId;
import io.ashlar.common.ProcessId;
import io.ashlar.common.VolumeId;
import io.ashlar.metadata.hosts.HostCommand;
import io.ashlar.metadata.hosts.HostView;
import io.ashlar.metadata.hosts.MappingBook;
import io.ashlar.metadata.hosts.ViewReport;
import io.ashlar.metadata.hosts.Viewer;
import io.ashlar.metadata.hosts.ViewerId;
import io.ashlar.metadata.model.SortedMaps;
import io.ashlar.metadata.rules.Rejection;
import io.ashlar.metadata.rules.Result;
import io.ashlar.metadata.rules.Step;
import io.ashlar.metadata.state.ControlState;
import io.ashlar.metadata.state.HostAccess;
import io.ashlar.metadata.volumes.VolumeRecord;
import java.util.Set;

/** Applies what the nodes report. An entry that no longer fits the state is skipped. */
public final class ViewReports {
    private ViewReports() {}

    public static Result apply(Step step, HostCommand.ReportViews report) {
        ProcessId process = report.process();
        if (!step.node(process.node()).process().equals(process)) {
            throw Rejection.stale(process + " was replaced; nothing needs to be done");
        }
        ControlState state = step.state();
        for (ViewReport.Use use : report.uses()) {
            state = used(step, state, process, use);
        }
        MappingBook book = state.mappingBook();
        for (ViewReport.Change change : report.changes()) {
            book = ViewerSessions.changed(book, process, change, step);
        }
        for (ViewReport.Quiet quiet : report.quiet()) {
            book = withQuiet(book, process.node(), quiet, report.aliveNodes());
        }
        return step.applied(state.withMappingBook(book));
    }

    private static ControlState used(
            Step step, ControlState state, ProcessId process, ViewReport.Use use) {
        ViewerId id = use.session().viewer();
        VolumeId volume = use.volume();
        VolumeRecord record = state.volumes().get(volume);
        if (record == null
                || !HostAccess.sees(state, id.initiator(), record)
                || (id.usesLuns()
                        && !volume.equals(HostAccess.volumeAt(state, id.initiator(), use.lun())))) {
            return state;
        }
        MappingBook book = ViewerSessions.withRoomFor(state.mappingBook(), id);
        Viewer viewer = ViewerSessions.opened(book.viewer(id), process, use.session().isid());
        if (use.access() != ViewReport.Access.CAPACITY) {
            HostView view =
                    viewer.views().getOrDefault(volume, HostView.begun(step.index(), false));
            boolean isWrite = use.access() == ViewReport.Access.WRITE;
            viewer =
                    viewer.withView(volume, view.withAccess().usedThrough(process.node(), isWrite));
        }
        Viewer.Device device = viewer.luns().get(use.lun());
        if (id.usesLuns() && (device == null || !device.volume().equals(volume))) {
            viewer =
                    viewer.withLuns(
                            SortedMaps.with(
                                    viewer.luns(),
                                    use.lun(),
                                    new Viewer.Device(volume, step.index())));
        }
        return StaleViews.afterUse(
                step, state.withMappingBook(book.withViewer(id, viewer)), volume);
    }

    private static MappingBook withQuiet(
            MappingBook book, NodeId node, ViewReport.Quiet quiet, Set<NodeId> alive) {
        ViewerId id = quiet.viewer();
        Viewer viewer = book.viewer(id);
        HostView former = viewer.views().get(quiet.volume());
        if (former == null
                || !former.isCutOff()
                || former.cutOffIndex() != quiet.cutOffIndex()
                || id.isProgram()) {
            return book;
        }
        HostView view = former.withQuietNode(node);
        if (!viewer.isQuiet(id, view, alive)) {
            return book.withViewer(id, viewer.withView(quiet.volume(), view));
        }
        return book.withViewer(
                id,
                view.isReported()
                        ? viewer.without(quiet.volume())
                        : viewer.withoutView(quiet.volume()));
    }
}
