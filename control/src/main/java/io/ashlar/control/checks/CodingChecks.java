package io.ashlar.control.checks;

import io.ashlar.common.DeviceId;
import io.ashlar.common.ErasureCode;
import io.ashlar.control.checks.HealthChecks.Raised;
import io.ashlar.control.checks.conditions.HealthCode;
import io.ashlar.control.checks.conditions.Subjects;
import io.ashlar.control.checks.survey.ClusterSurvey;
import io.ashlar.control.views.HealthRules;
import io.ashlar.metadata.cluster.FragmentLayout;
import io.ashlar.metadata.cluster.FragmentRedundancy;
import io.ashlar.metadata.cluster.Pool;
import io.ashlar.metadata.cluster.PoolCoding;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;

/** The fragments of erasure-coded pools. */
public record CodingChecks(ClusterSurvey survey, Raised raised) {
    /** How many more failure domains each pool with stripes may lose, by its name. */
    public static SortedMap<String, Integer> failuresSurvived(ClusterSurvey survey) {
        SortedMap<String, Integer> survived = new TreeMap<>();
        codedPools(survey)
                .forEach(pool -> survived.put(pool.name(), survey.rules().failuresSurvived(pool)));
        return survived;
    }

    void run() {
        for (Pool pool : codedPools(survey)) {
            checkFragments(pool, survey.rules());
            checkProgress(pool);
        }
    }

    /**
     * None without a leader, since a stale view would blame the wrong nodes, or before disks are
     * open.
     */
    private static List<Pool> codedPools(ClusterSurvey survey) {
        boolean isKnown = survey.isInTouch() && !survey.state().versions().isTooOldToServe();
        return survey.state().pools().values().stream()
                .filter(pool -> isKnown && pool.coding().isActive())
                .toList();
    }

    private void checkFragments(Pool pool, HealthRules rules) {
        FragmentRedundancy reachable = rules.reachableFragments(pool);
        SortedSet<String> missing = reachable.missingDomains();
        String subject = Subjects.pool(pool.name());
        String problem =
                missing.isEmpty()
                        ? "pool %s: damaged fragments could not be replaced".formatted(pool.name())
                        : "pool %s: fragments are missing in failure domains %s"
                                .formatted(pool.name(), String.join(", ", missing));
        int spare = Math.max(0, rules.failuresSurvived(pool));
        if (reachable.isExceeded()) {
            raised.add(
                    HealthCode.FRAGMENTS_UNAVAILABLE,
                    subject,
                    problem + ", which is more than its code survives",
                    "bring back the missing nodes or disks, and do not wipe any of them");
        } else if (!missing.isEmpty() || pool.damage().damagedFragments() > 0) {
            raised.add(
                    HealthCode.FRAGMENTS_DEGRADED,
                    subject,
                    "%s; its encoded data survives %s more %s"
                            .formatted(problem, spare, spare == 1 ? "failure" : "failures"),
                    missing.isEmpty()
                            ? "free space or add disks, and start the nodes that are down"
                            : "bring back the missing nodes or disks, or wait for the rebuild; 'ashlar pool show' has its progress");
        }
        SortedSet<String> unverified =
                new TreeSet<>(rules.verifiedFragments(pool, Set.of()).missingDomains());
        unverified.removeAll(missing);
        if (!unverified.isEmpty()) {
            raised.add(
                    HealthCode.FRAGMENTS_UNVERIFIED,
                    subject,
                    "pool %s: the fragments in failure domains %s are being verified; %s of %s placement groups are left"
                            .formatted(
                                    pool.name(),
                                    String.join(", ", unverified),
                                    pool.inventory().unchecked().size(),
                                    pool.pgCount()),
                    "wait, and stop a node only if 'ashlar node ok-to-stop' agrees");
        }
    }

    private void checkProgress(Pool pool) {
        PoolCoding coding = pool.coding();
        ErasureCode code = coding.code().orElse(null);
        if (code != null && !coding.canEncode()) {
            raised.add(
                    HealthCode.ENCODING_BLOCKED,
                    "pool/" + pool.name(),
                    "pool %s: code %s needs %s failure domains with active nodes, and there are %s"
                            .formatted(
                                    pool.name(), code, code.width(), coding.layout().openDomains()),
                    "add or uncordon a node, or choose a narrower code with 'ashlar pool set --code'");
        } else {
            checkSpace(pool);
        }
    }

    private void checkSpace(Pool pool) {
        ErasureCode code = pool.coding().code().orElse(null);
        Set<DeviceId> low =
                survey.answers().values().stream()
                        .flatMap(answer -> answer.devices().stream())
                        .filter(device -> device.failure() == null)
                        .filter(device -> Boolean.FALSE.equals(device.hasHeadroom()))
                        .map(device -> new DeviceId(device.id()))
                        .collect(Collectors.toSet());
        long domains =
                pool.coding().layout().targets().stream()
                        .filter(target -> target.isOpen() && !low.contains(target.device()))
                        .map(FragmentLayout.Target::domain)
                        .distinct()
                        .count();
        if (code != null && domains < code.width()) {
            raised.add(
                    HealthCode.ENCODING_BLOCKED,
                    "pool/" + pool.name(),
                    "pool %s: code %s needs free space in %s failure domains, and %s have some"
                            .formatted(pool.name(), code, code.width(), domains),
                    "add disks to the full nodes, delete data, or change the code with 'ashlar pool set --code'");
        } else if (code == null && hasReplicaOn(pool, low, survey)) {
            raised.add(
                    HealthCode.ENCODING_BLOCKED,
                    "pool/" + pool.name(),
                    "pool %s: decoding waits, since a device has too little free space"
                            .formatted(pool.name()),
                    "add disks, or set a code again with 'ashlar pool set --code'");
        }
    }

    private static boolean hasReplicaOn(Pool pool, Set<DeviceId> devices, ClusterSurvey survey) {
        return survey.state().groupsOf(pool.id()).stream()
                .flatMap(group -> group.members().values().stream())
                .anyMatch(member -> devices.contains(member.device()));
    }
}
