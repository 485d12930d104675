package io.ashlar.control.checks;

import io.ashlar.common.PrintableText;
import io.ashlar.control.checks.HealthChecks.Raised;
import io.ashlar.control.checks.conditions.HealthCode;
import io.ashlar.control.checks.conditions.Subjects;
import io.ashlar.control.checks.survey.ClusterSurvey;
import io.ashlar.metadata.hosts.HostView;
import io.ashlar.metadata.hosts.Viewer;
import io.ashlar.metadata.hosts.ViewerId;
import io.ashlar.metadata.hosts.views.ViewRefusals;
import io.ashlar.metadata.state.ControlState;
import java.util.HashSet;
import java.util.List;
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
                    List<String> volumes =
                            viewer.views().entrySet().stream()
                                    .filter(each ->
                                            each.getValue().status() == HostView.Status.KEPT_OUT)
                                    .map(each -> state.volume(each.getKey()).name())
                                    .toList();
                    if (!volumes.isEmpty() && reported.add(id.initiator())) {
                        raise(id, viewer, volumes);
                    }
                });
    }

    private void raise(ViewerId id, Viewer viewer, List<String> volumes) {
        raised.add(
                HealthCode.HOST_KEPT_OUT,
                Subjects.host(id.initiator()),
                "host %s does not see %s, since it may still have queued writes or cached data of former contents"
                        .formatted(
                                PrintableText.escape(id.initiator()),
                                PrintableText.some(volumes, NAMED_VOLUMES_MAX)),
                ViewRefusals.cleanUp(id, viewer)
                        + "; if the condition stays for a minute after that, repeat 'ashlar volume map' with --assume-detached");
    }
}
