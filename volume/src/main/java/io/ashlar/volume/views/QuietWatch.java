package io.ashlar.volume.views;

import io.ashlar.metadata.hosts.HostView;
import io.ashlar.metadata.hosts.ViewReport;
import io.ashlar.metadata.hosts.Viewer;
import io.ashlar.metadata.hosts.ViewerId;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/**
 * Finds the lost volumes that one session no longer addresses. Only the rounds in which the host
 * was heard count, so a host that is suspended or unreachable proves nothing. Not thread-safe.
 */
final class QuietWatch {
    static final long ROUND_NANOS = 5_000_000_000L;

    /** By default, multipathd probes each path at least every 20 s. */
    private static final int QUIET_ROUNDS = 5;

    /** A scan for devices tests them too, but not this often in a row. */
    private static final int PROBES_MIN = 3;

    private final ReportedSession session;
    private Map<ViewReport.Quiet, Integer> rounds = Map.of();
    private int probes;
    private int roundsSinceProbe;

    QuietWatch(ReportedSession session) {
        this.session = session;
    }

    /** Ends a round, and returns the volumes that have been quiet for enough of them. */
    Set<ViewReport.Quiet> endRound(Viewer viewer) {
        ViewerId id = session.id().viewer();
        boolean wasHeard = session.takeHeard();
        countProbes();
        Set<Long> addressed = new HashSet<>();
        for (long address : session.takeAddressed()) {
            if (!id.usesLuns()) {
                addressed.add(address);
            } else if (viewer.luns().get((int) address) instanceof Viewer.Device device) {
                addressed.add(device.volume().value());
            }
        }
        Map<ViewReport.Quiet, Integer> former = rounds;
        rounds = new HashMap<>();
        viewer.views()
                .forEach((volume, view) -> {
                    if (view.isCutOff() && wouldShowDevice(id, view)) {
                        var key = new ViewReport.Quiet(id, volume, view.cutOffIndex());
                        Integer count = addressed.contains(volume.value()) ? null : former.get(key);
                        rounds.put(
                                key,
                                count == null
                                        ? 0
                                        : Math.min(QUIET_ROUNDS, count + (wasHeard ? 1 : 0)));
                    }
                });
        if (rounds.values().stream().anyMatch(count -> count < QUIET_ROUNDS)) {
            session.ping();
        }
        Set<ViewReport.Quiet> quiet = new HashSet<>(rounds.keySet());
        quiet.removeIf(key -> rounds.getOrDefault(key, 0) < QUIET_ROUNDS);
        return quiet;
    }

    private void countProbes() {
        if (session.takeProbed()) {
            probes = Math.min(PROBES_MIN, probes + 1);
            roundsSinceProbe = 0;
        } else if (probes < PROBES_MIN && ++roundsSinceProbe > QUIET_ROUNDS) {
            probes = 0;
        }
    }

    /**
     * Whether silence is evidence. An idle iSCSI host that does not test its paths is silent with
     * the volume mounted, so it needs a driver's report, unless no use of the volume was seen.
     */
    private boolean wouldShowDevice(ViewerId id, HostView view) {
        return !id.isProgram()
                && (!id.usesLuns()
                        || probes == PROBES_MIN
                        || view.isReported()
                        || view.nodes().isEmpty());
    }
}
