package io.ashlar.simulation.recovery;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.metadata.recovery.Choices;
import io.ashlar.metadata.recovery.RecoveryProposal;
import io.ashlar.metadata.recovery.RecoveryRefusal;
import io.ashlar.metadata.state.StateExport;
import io.ashlar.simulation.check.Violation;
import io.ashlar.simulation.world.SimRandom;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;

/**
 * Repeats {@code ashlar recovery start}, and changes its options as the refusals say. A refusal
 * must change nothing, and following the refusals must lead to a recovery.
 */
final class RandomOperator {
    private static final int REFUSALS_MAX = 100;
    private static final Pattern SURPLUS = Pattern.compile("'(.+)' is neither");
    private static final Pattern LOST = Pattern.compile("add --lost (\\S+)");
    private static final Pattern LOSS = Pattern.compile("--accept-loss (\\S+)");
    private static final Pattern BRANCH = Pattern.compile("\n  - ([^:]+):");
    private static final Pattern PLACE = Pattern.compile("(?:device (\\S+) of )?node (\\d+)");

    private final RecoverableCluster cluster;
    private final SimRandom random;
    private final StoppedNodes stopped;
    private final StateExport backup;
    private final Set<String> lost = new TreeSet<>();
    private final Set<String> accepted = new TreeSet<>();
    private Optional<String> keep = Optional.empty();
    private Optional<RecoverableNode> preferred = Optional.empty();
    private boolean acceptsOldState;
    private boolean suppliesBackup;

    /**
     * @param backup is supplied when a refusal asks for it
     */
    RandomOperator(RecoverableCluster cluster, StoppedNodes stopped, StateExport backup) {
        this.cluster = cluster;
        this.random = cluster.world.random().split();
        this.stopped = stopped;
        this.backup = backup;
    }

    /** Keeps a history that has a device of this node. */
    RandomOperator preferring(RecoverableNode node) {
        preferred = Optional.of(node);
        return this;
    }

    /** Begins with names that may be wrong, of things that may not exist. */
    RandomOperator guessing(List<String> volumes) {
        List<String> names = new ArrayList<>(List.of("99", cluster.newDevice().toString()));
        cluster.nodes.forEach(node -> names.add(nameOf(node)));
        cluster.disks().forEach(disk -> names.add(disk.id().toString()));
        lost.addAll(some(names, 0.15));
        keep = Optional.of(random.pick(names)).filter(_ -> random.chance(0.4));
        accepted.addAll(some(volumes, 0.3));
        accepted.addAll(some(List.of("unknown", "all", "v"), 0.3));
        acceptsOldState = random.chance(0.3);
        suppliesBackup = random.chance(0.3);
        return this;
    }

    static String nameOf(RecoverableNode node) {
        return Integer.toString(node.id.value());
    }

    private List<String> some(List<String> names, double chance) {
        return names.stream().filter(_ -> random.chance(chance)).toList();
    }

    Choices choices() {
        return new Choices(
                new TreeSet<>(lost),
                keep,
                new TreeSet<>(accepted),
                acceptsOldState,
                Optional.of(backup).filter(_ -> suppliesBackup));
    }

    /** A proposal with all its consents; empty if the stopped nodes have no device. */
    Optional<RecoveryProposal> propose() {
        long changes = cluster.foreignCheck.changes(stopped.nodes);
        String last = "";
        for (int refusals = 0; refusals < REFUSALS_MAX; refusals++) {
            try {
                var proposal = new RecoveryProposal(stopped, choices(), cluster.millis());
                if (!proposal.missingConsents().isEmpty()) {
                    proposal.apply();
                    throw new Violation(LossCheck.NAME, "applied without its consents");
                }
                cluster.note(
                        "recover on %s: lost %s, keep %s, accept %s%n%s",
                        stopped.nodes, lost, keep, accepted, proposal.report());
                return Optional.of(proposal);
            } catch (RecoveryRefusal refusal) {
                last = refusal.getMessage();
                assertThat(cluster.foreignCheck.changes(stopped.nodes))
                        .as("changes to devices, after the refusal: %s", last)
                        .isEqualTo(changes);
                if (stopped.nodes.stream().allMatch(node -> node.mounted().isEmpty())) {
                    return Optional.empty();
                }
                follow(last);
            }
        }
        throw new AssertionError("the operator finds no way past the refusal: " + last);
    }

    private void follow(String refusal) {
        find(SURPLUS, refusal).forEach(match -> lost.remove(match.group(1)));
        find(LOST, refusal).forEach(match -> lost.addAll(mostOf(match.group(1))));
        find(LOSS, refusal).forEach(match -> accepted.addAll(mostOf(match.group(1))));
        acceptsOldState |= refusal.contains("--accept-old-state") && random.chance(0.8);
        suppliesBackup |= refusal.contains("give --backup");
        if (refusal.contains("has a usable device")) {
            lost.clear();
        }
        if (refusal.contains("give --keep a node or a device")) {
            keep = Optional.of(random.pick(namesInBranches(refusal)));
        } else if (refusal.contains("give --keep")) {
            keep = Optional.of(nameOf(random.pick(stopped.nodes)));
        }
    }

    private List<String> mostOf(String names) {
        return some(List.of(names.split(",")), 0.8);
    }

    private List<String> namesInBranches(String refusal) {
        List<String> names = new ArrayList<>();
        for (MatchResult branch : find(BRANCH, refusal)) {
            List<MatchResult> places = find(PLACE, branch.group(1));
            List<String> nodes = places.stream().map(place -> place.group(2)).toList();
            if (preferred.map(node -> nodes.contains(nameOf(node))).orElse(true)) {
                places.forEach(place -> names.add(place.group(place.group(1) == null ? 2 : 1)));
            }
        }
        return names;
    }

    private static List<MatchResult> find(Pattern pattern, String text) {
        return pattern.matcher(text).results().toList();
    }
}
