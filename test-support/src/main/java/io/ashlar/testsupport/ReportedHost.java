package io.ashlar.testsupport;

import io.ashlar.common.NodeId;
import io.ashlar.common.VolumeId;
import io.ashlar.metadata.hosts.HostCommand;
import io.ashlar.metadata.hosts.ViewReport;
import io.ashlar.metadata.hosts.ViewerId;
import io.ashlar.metadata.state.ControlState;
import io.ashlar.metadata.state.HostAccess;
import java.util.List;
import java.util.Objects;
import java.util.TreeSet;

/** Applies what the nodes would report about one initiator or program. */
public record ReportedHost(FakeMetadata metadata, ViewerId id) {

    public static ReportedHost ofIscsi(FakeMetadata metadata, String initiator) {
        return new ReportedHost(metadata, new ViewerId(initiator, ViewerId.ISCSI));
    }

    public void reads(int node, String volume) {
        use(node, volume, ViewReport.Access.READ);
    }

    public void writes(int node, String volume) {
        use(node, volume, ViewReport.Access.WRITE);
    }

    private void use(int node, String name, ViewReport.Access access) {
        ControlState state = metadata.state();
        var volume = state.volumeNamed(name).orElseThrow();
        int lun = id.usesLuns() ? HostAccess.lunOf(state, id.initiator(), volume) : -1;
        var use = new ViewReport.Use(session(), volume.id(), lun, access);
        report(node, List.of(use), List.of(), List.of());
    }

    public void session(int node, ViewReport.Event event) {
        report(node, List.of(), List.of(new ViewReport.Change(session(), event)), List.of());
    }

    /** A node has found it connected and not addressing a volume that it has lost. */
    public void isQuiet(int node, String name) {
        ControlState state = metadata.state();
        VolumeId volume = state.volumeNamed(name).orElseThrow().id();
        var view = Objects.requireNonNull(state.mappingBook().viewer(id).views().get(volume));
        var quiet = new ViewReport.Quiet(id, volume, view.cutOffIndex());
        report(node, List.of(), List.of(), List.of(quiet));
    }

    public boolean sees(String volume) {
        ControlState state = metadata.state();
        return HostAccess.sees(state, id.initiator(), state.volumeNamed(volume).orElseThrow());
    }

    private ViewReport.SessionId session() {
        return new ViewReport.SessionId(id, id.usesLuns() ? "isid" : "");
    }

    private void report(
            int node,
            List<ViewReport.Use> uses,
            List<ViewReport.Change> changes,
            List<ViewReport.Quiet> quiet) {
        var nodes = metadata.state().nodes();
        var process = Objects.requireNonNull(nodes.get(new NodeId(node))).process();
        metadata.apply(
                new HostCommand.ReportViews(
                        process, uses, changes, quiet, new TreeSet<>(nodes.keySet())));
    }
}
