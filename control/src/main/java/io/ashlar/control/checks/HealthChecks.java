package io.ashlar.control.checks;

import io.ashlar.api.DeviceNames;
import io.ashlar.api.Schemas.Condition;
import io.ashlar.api.Schemas.HealthReport;
import io.ashlar.api.Schemas.Mute;
import io.ashlar.control.checks.conditions.HealthCode;
import io.ashlar.control.checks.conditions.Severity;
import io.ashlar.control.checks.conditions.Subjects;
import io.ashlar.control.checks.survey.ClusterSurvey;
import io.ashlar.control.core.Timestamps;
import io.ashlar.metadata.health.HealthMute;
import io.ashlar.metadata.state.ControlState;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Runs all checks, and applies the mutes. The result feeds status, the API and the metrics. */
public final class HealthChecks {
    public static final String OK = "OK";

    /** The status has fields of its own for these. */
    private static final Set<String> NOT_IN_WARNINGS =
            Set.of(
                    HealthCode.NO_QUORUM.name(),
                    HealthCode.NOT_FOUNDED.name(),
                    HealthCode.GROUPS_UNAVAILABLE.name(),
                    HealthCode.GROUPS_DEGRADED.name(),
                    HealthCode.QUORUM_AT_RISK.name(),
                    HealthCode.NODE_DOWN.name(),
                    HealthCode.DRAIN_BLOCKED.name());

    private static final Set<HealthCode> NODE_OUTAGES =
            Set.of(HealthCode.NODE_DOWN, HealthCode.NODE_STALLED, HealthCode.NODE_OUT_OF_TOUCH);

    /**
     * The conditions that the checks have found, in order. Several nodes may report the same one.
     */
    static final class Raised {
        private final Set<Condition> conditions = new LinkedHashSet<>();

        void add(Condition condition) {
            conditions.add(condition);
        }

        void add(HealthCode code, String subject, String message, String remedy) {
            add(code.about(subject, message, remedy));
        }

        void add(HealthCode code, String subject, String problemAndRemedy) {
            add(code.about(subject, problemAndRemedy));
        }

        List<Condition> all() {
            return List.copyOf(conditions);
        }
    }

    private HealthChecks() {}

    public static HealthReport report(ClusterSurvey survey) {
        List<HealthMute> mutes =
                survey.state().administration().mutes().stream()
                        .filter(mute -> mute.isActive(survey.nowMillis()))
                        .toList();
        var maintenance = new MaintenanceChecks(survey);
        List<Condition> found =
                check(survey, maintenance).stream()
                        .map(condition ->
                                LockChecks.mayBeMuted(survey.state(), condition.code())
                                        ? applyMutes(condition, mutes, maintenance)
                                        : condition)
                        .toList();
        List<Condition> conditions = Causes.arrange(survey, found);
        List<Condition> urgent = conditions.stream().filter(HealthChecks::needsAttention).toList();
        String status = urgent.isEmpty() ? OK : Causes.worst(urgent).name();
        SortedMap<String, Integer> survived = CodingChecks.failuresSurvived(survey);
        return new HealthReport(
                status,
                conditions,
                mutes.stream().map(HealthChecks::view).toList(),
                survived.isEmpty() ? null : survived,
                unmutable(survey.state()));
    }

    /** The codes whose mutes have no effect now. */
    public static List<String> unmutable(ControlState state) {
        return Arrays.stream(HealthCode.values())
                .map(HealthCode::name)
                .filter(code -> !LockChecks.mayBeMuted(state, code))
                .toList();
    }

    private static List<Condition> check(ClusterSurvey survey, MaintenanceChecks maintenance) {
        var raised = new Raised();
        new AvailabilityChecks(survey, raised).run();
        new LayoutChecks(survey, raised).run();
        new CodingChecks(survey, raised).run();
        new NodeChecks(survey, raised).run();
        maintenance.run(raised);

        new LinkChecks(survey, raised).run();
        new StorageChecks(survey, raised).run();
        new DamageChecks(survey, raised).run();
        new KeyChecks(survey, raised).run();
        new SnapshotChecks(survey, raised).run();
        new LockChecks(survey, raised).run();
        new HostChecks(survey, raised).run();
        new BackupChecks(survey, raised).run();
        new MirrorChecks(survey, raised).run();
        new JobChecks(survey, raised).run();
        new ChannelChecks(survey, raised).run();
        new UpgradeChecks(survey, raised).run();
        new RecoveryChecks(survey, raised).run();
        addReported(survey, raised);
        var names = new DeviceNames(survey.nodes());
        survey.answers().values().forEach(answer -> names.add(answer.node(), answer.devices()));
        return raised.all().stream()
                .map(each -> each.toBuilder().message(names.in(each.message())).build())
                .toList();
    }

    /** Several nodes watch the hosts' paths, and may differ about a host for a round. */
    private static void addReported(ClusterSurvey survey, Raised raised) {
        Set<String> hosts = new HashSet<>();
        for (var answer : survey.answers().values()) {
            if (answer.conditions() != null) {
                answer.conditions().stream()
                        .filter(each ->
                                !each.code().equals(HealthCode.HOST_PATHS_LOST.name())
                                        || hosts.add(each.subject()))
                        .forEach(raised::add);
            }
        }
    }

    private static Condition applyMutes(
            Condition condition, List<HealthMute> mutes, MaintenanceChecks maintenance) {
        return Stream.concat(mutes.stream(), maintenance.muteOf(condition).stream())
                .filter(mute -> covers(mute, condition))
                .max(Comparator.comparingLong(HealthMute::untilMillis))
                .map(mute -> condition.toBuilder().mutedUntil(view(mute).until()).build())
                .orElse(condition);
    }

    /** Muting a node's outage, as for planned work, also mutes the absence of its vote. */
    private static boolean covers(HealthMute mute, Condition condition) {
        return mute.covers(condition.code(), condition.subject())
                || (condition.code().equals(HealthCode.QUORUM_AT_RISK.name())
                        && !condition.subject().equals(Subjects.CLUSTER)
                        && NODE_OUTAGES.stream()
                                .anyMatch(code -> mute.covers(code.name(), condition.subject())));
    }

    public static Mute view(HealthMute mute) {
        return new Mute(
                mute.code(),
                mute.subject().isEmpty() ? null : mute.subject(),
                Timestamps.of(mute.untilMillis()));
    }

    /** The lines of the status field {@code warnings}. */
    public static List<String> warnings(HealthReport report) {
        return report.conditions().stream()
                .filter(HealthChecks::needsAttention)
                .filter(condition -> !NOT_IN_WARNINGS.contains(condition.code()))
                .map(condition -> condition.message() + "; " + condition.remedy())
                .toList();
    }

    /** The codes of the conditions that need attention, unless their cause does too. */
    public static List<String> codes(HealthReport report) {
        List<Condition> conditions =
                report.conditions().stream().filter(HealthChecks::needsAttention).toList();
        Set<String> keys =
                conditions.stream().map(Causes::key).collect(Collectors.toCollection(HashSet::new));
        return conditions.stream()
                .filter(each -> !keys.contains(each.cause()))
                .map(Condition::code)
                .distinct()
                .toList();
    }

    private static boolean needsAttention(Condition condition) {
        return condition.mutedUntil() == null && Causes.severity(condition) != Severity.INFO;
    }
}
