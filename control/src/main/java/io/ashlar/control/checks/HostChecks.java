package io.ashlar.control.checks;

import io.ashlar.common.PrintableText;
import io.ashlar.common.VolumeId;
import io.ashlar.control.checks.HealthChecks.Raised;
import io.ashlar.control.checks.conditions.HealthCode;
import io.ashlar.control.checks.conditions.Subjects;
import io.ashlar.control.checks.survey.ClusterSurvey;
import io.ashlar.metadata.hosts.HostView;
import io.ashlar.metadata.hosts.MappingMode;
import io.ashlar.metadata.hosts.MappingTarget;
import io.ashlar.metadata.hosts.Viewer;
import io.ashlar.metadata.hosts.ViewerId;
import io.ashlar.metadata.hosts.views.ViewRefusals;
import io.ashlar.metadata.state.ControlState;
import io.ashlar.metadata.state.HostAccess;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Reports the hosts that do not see a mapped volume, because they may have a stale view of it. */
record HostChecks(ClusterSurvey survey, Raised raised) {
    private static final int NAMED_VOLUMES_MAX = 5;

    void run() {
        ControlState state = survey.state();
        Set<String> reported = new HashSet<>();
        state.mappingBook()
                .viewers()
                .forEach((id, viewer) -> {
                    List<VolumeId> volumes =
                            viewer.views().entrySet().stream()
                                    .filter(each ->
                                            each.getValue().status() == HostView.Status.KEPT_OUT)
                                    .map(Map.Entry::getKey)
                                    .toList();
                    if (!volumes.isEmpty() && reported.add(id.initiator())) {
                        raise(id, viewer, volumes);
                    }
                });
    }

    private void raise(ViewerId id, Viewer viewer, List<VolumeId> volumes) {
        List<String> names =
                volumes.stream().map(each -> survey.state().volume(each).name()).toList();
        raised.add(
                HealthCode.HOST_KEPT_OUT,
                Subjects.host(id.initiator()),
                "host %s does not see %s, since it may still have queued writes or cached data of former contents"
                        .formatted(
                                PrintableText.escape(id.initiator()),
                                PrintableText.some(names, NAMED_VOLUMES_MAX)),
                ViewRefusals.cleanUp(id, viewer)
                        + "; if the condition stays for a minute after that, run: "
                        + mapCommand(id, volumes.getFirst()));
    }

    /** Repeats the mapping, with the flag. */
    private String mapCommand(ViewerId id, VolumeId volume) {
        ControlState state = survey.state();
        MappingTarget target = HostAccess.targetOf(state, id.initiator(), volume);
        MappingMode mode = state.mappingBook().modeOf(volume, target);
        return "ashlar volume map "
                + state.volume(volume).name()
                + switch (target.kind()) {
                    case HOST -> " " + PrintableText.escape(target.name());
                    case GROUP -> " --group " + target.name();
                    case ANY_HOST -> " --any-host";
                }
                + (mode.isReadOnly() ? " --read-only" : "")
                + (mode.isExclusive() ? " --exclusive" : "")
                + " --assume-detached";
    }
}
