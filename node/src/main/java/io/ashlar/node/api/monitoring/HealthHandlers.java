package io.ashlar.node.api.monitoring;

import io.ashlar.api.HealthSchemas;
import io.ashlar.metadata.command.Command;
import io.ashlar.metadata.state.ClusterEvent;
import io.ashlar.metadata.state.ControlState;
import io.ashlar.metadata.state.HealthMute;
import io.ashlar.node.api.ApiException;
import io.ashlar.node.api.ApiResponse;
import io.ashlar.node.api.ControlAccess;
import io.ashlar.node.api.ProjectContext;
import io.ashlar.node.api.Routes;
import io.ashlar.node.api.access.ProjectHandlers;
import io.ashlar.node.api.cluster.ClusterHandlers;
import io.ashlar.node.api.local.LocalNode;
import io.ashlar.node.health.BackupMetrics;
import io.ashlar.node.health.ClusterMetrics;
import io.ashlar.node.health.HealthChecks;
import io.ashlar.node.health.HealthCode;
import io.ashlar.node.health.MirrorMetrics;
import io.ashlar.node.health.ProjectMetrics;
import io.ashlar.node.health.Severity;
import io.ashlar.node.health.Subjects;
import io.ashlar.node.metrics.VolumeMetrics;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Health conditions, their history and mutes, and metrics. Reads work without a leader. */
public final class HealthHandlers {
    private static final Duration MUTE_MAX = Duration.ofDays(365);

    private final ControlAccess control;
    private final ClusterHandlers cluster;
    private final LocalNode local;

    public HealthHandlers(ControlAccess control, ClusterHandlers cluster, LocalNode local) {
        this.control = control;
        this.cluster = cluster;
        this.local = local;
    }

    public void addRoutes(Routes routes) {
        routes.get("/v1/health", (r, p) -> ApiResponse.ok(report()));
        routes.add(
                "PUT",
                "/v1/health/mutes/{code}",
                (r, p) -> ApiResponse.ok(mute(p.get("code"), r.body(HealthSchemas.SetMute.class))));
        routes.add(
                "DELETE",
                "/v1/health/mutes/{code}",
                (r, p) -> {
                    unmute(p.get("code"), r.query("subject"));
                    return ApiResponse.empty();
                });
        routes.get("/v1/events", (r, p) -> ApiResponse.ok(events()));
        routes.get("/metrics", (r, p) -> metrics());
    }

    HealthSchemas.HealthReport report() {
        return HealthChecks.report(cluster.survey(control.newestKnown()));
    }

    private List<HealthSchemas.ClusterEvent> events() {
        return control.newestKnown().administration().eventLog().events().stream()
                .map(HealthHandlers::view)
                .toList();
    }

    private static HealthSchemas.ClusterEvent view(ClusterEvent event) {
        return new HealthSchemas.ClusterEvent(
                event.code(),
                (event.isCritical() ? Severity.CRITICAL : Severity.WARNING).name(),
                event.subject(),
                event.message(),
                time(event.beganMillis()),
                event.isOpen() ? null : time(event.endedMillis()));
    }

    private static String time(long millis) {
        return Instant.ofEpochSecond(millis / 1000).toString();
    }

    /** Scrapes are frequent, so they do not ask the leader whether the view is current. */
    ApiResponse metrics() {
        ControlState state = control.newest();
        String text =
                (ProjectContext.project().isEmpty()
                                ? local.metrics()
                                        + ClusterMetrics.of(cluster.survey(state))
                                        + BackupMetrics.of(state)
                                        + MirrorMetrics.of(
                                                state.mirrors(), System.currentTimeMillis())
                                : VolumeMetrics.of(state.volumes(), local.moves().statistics()))
                        + ProjectMetrics.of(ProjectHandlers.visible(control.unfiltered()));
        return new ApiResponse(
                200,
                "text/plain; version=0.0.4; charset=utf-8",
                text.getBytes(StandardCharsets.UTF_8));
    }

    HealthSchemas.Mute mute(String code, HealthSchemas.SetMute request) {
        Long seconds = request.seconds();
        if (seconds == null || seconds < 1 || seconds > MUTE_MAX.toSeconds()) {
            throw ApiException.invalid(
                    "a mute needs a duration from 1 s to " + MUTE_MAX.toDays() + " days",
                    "give one; mute the condition again if it lasts longer");
        }
        long now = System.currentTimeMillis();
        var mute = new HealthMute(known(code), subject(request.subject()), now + seconds * 1000);
        control.submit(new Command.MuteHealth(mute, now));
        return HealthChecks.view(mute);
    }

    void unmute(String code, @Nullable String subject) {
        var mute = new HealthMute(known(code), subject(subject), 0);
        control.submit(new Command.MuteHealth(mute, System.currentTimeMillis()));
    }

    private static String known(String code) {
        try {
            return HealthCode.valueOf(code.toUpperCase(Locale.ROOT).replace('-', '_')).name();
        } catch (IllegalArgumentException _) {
            throw ApiException.notFound(
                    "there is no health code '" + code + "'",
                    Arrays.stream(HealthCode.values())
                            .map(HealthCode::name)
                            .sorted()
                            .collect(Collectors.joining(", ", "the codes are ", "")));
        }
    }

    private static String subject(@Nullable String subject) {
        if (subject == null || subject.isEmpty()) {
            return "";
        }
        if (!Subjects.isValid(subject)) {
            throw ApiException.invalid(
                    "'" + subject + "' is not a subject",
                    "write it as 'ashlar health' does, for example node/2 or volume/db");
        }
        return subject;
    }
}
