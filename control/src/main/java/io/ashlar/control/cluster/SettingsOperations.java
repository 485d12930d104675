package io.ashlar.control.cluster;

import io.ashlar.api.Schemas;
import io.ashlar.control.core.ControlAccess;
import io.ashlar.control.core.ControlException;
import io.ashlar.control.views.ClusterViews;
import io.ashlar.control.views.LayoutViews;
import io.ashlar.metadata.cluster.ClusterCommand;
import io.ashlar.metadata.cluster.ClusterSettings;
import io.ashlar.metadata.jobs.JobCommand;
import io.ashlar.metadata.model.Command;
import io.ashlar.metadata.model.FailoverMode;
import io.ashlar.metadata.model.Names;
import io.ashlar.metadata.state.ControlState;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

/** Settings of the whole cluster. */
public record SettingsOperations(ControlAccess control) {

    public Schemas.Settings show() {
        return view(control.current());
    }

    /** Changes the settings that the request names. */
    public Schemas.Settings change(Schemas.Settings request) {
        ControlState state = control.current();
        ClusterSettings present = state.settings();
        Long away = request.awaySeconds();
        if (away != null && (away < 0 || away > ClusterSettings.AWAY_MAX.toSeconds())) {
            throw ControlException.invalid(
                    "away of " + away + " s",
                    "give at most " + ClusterSettings.AWAY_MAX.toSeconds() + " s");
        }
        Long trash = request.trashSeconds();
        if (trash != null && (trash < 0 || trash > ClusterSettings.TRASH_MAX.toSeconds())) {
            throw ControlException.invalid(
                    "a trash of " + trash + " s",
                    "give 0 to " + ClusterSettings.TRASH_MAX.toSeconds() + " s");
        }
        ClusterSettings wanted =
                new ClusterSettings(
                        away == null ? present.away() : Duration.ofSeconds(away),
                        Objects.requireNonNullElse(
                                request.movesPerNode(), present.movesPerNodeMax()),
                        Objects.requireNonNullElse(request.rebalance(), present.rebalances()),
                        Objects.requireNonNullElse(
                                request.copyBytesPerSecondMin(), present.copyBytesPerSecondMin()),
                        Objects.requireNonNullElse(
                                request.copyBytesPerSecondMax(), present.copyBytesPerSecondMax()),
                        Objects.requireNonNullElse(request.explicitAlua(), present.explicitAlua()),
                        trash == null ? present.trash() : Duration.ofSeconds(trash));
        String problem = wanted.problem();
        if (problem != null) {
            throw ControlException.invalid(problem);
        }
        List<Command> commands = new ArrayList<>();
        if (request.failover() != null
                && failover(request.failover()) != state.administration().failover()) {
            commands.add(new ClusterCommand.SetFailover(failover(request.failover())));
        }
        if (request.voters() instanceof Integer voters
                && voters != state.administration().voters()) {
            commands.add(new ClusterCommand.SetVoters(voters));
        }
        if (request.preferredSite() instanceof String site
                && !site.equals(state.sites().preferred())) {
            commands.add(new ClusterCommand.PreferSite(site));
        }
        if (request.name() instanceof String name
                && !name.equals(state.administration().clusterName())) {
            commands.add(new ClusterCommand.NameCluster(name));
        }
        if (commands.isEmpty() || !wanted.equals(present)) {
            commands.add(new JobCommand.ChangeSettings(present, wanted));
        }
        control.submitAll(commands);
        return view(control.newest());
    }

    private static FailoverMode failover(String label) {
        return FailoverMode.ofLabel(label)
                .orElseThrow(() ->
                        ControlException.invalid(
                                "failover " + Names.quoted(label), "use auto, fast or standard"));
    }

    private static Schemas.Settings view(ControlState state) {
        ClusterSettings settings = state.settings();
        return new Schemas.Settings(
                settings.away().toSeconds(),
                settings.movesPerNodeMax(),
                settings.rebalances(),
                settings.copyBytesPerSecondMin(),
                settings.copyBytesPerSecondMax(),
                settings.explicitAlua(),
                settings.trash().toSeconds(),
                state.administration().voters(),
                LayoutViews.site(state.sites().preferred()),
                state.administration().failover().label(),
                ClusterViews.nameOf(state));
    }
}
