package io.ashlar.control.checks.survey;

import io.ashlar.api.Schemas.HostPath;
import io.ashlar.api.Schemas.HostPaths;
import io.ashlar.api.Schemas.StopObstacle;
import io.ashlar.common.PrintableText;
import io.ashlar.control.checks.conditions.HealthCode;
import io.ashlar.metadata.cluster.NodeRecord;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The paths that hosts have to the nodes.
 *
 * @param silent the nodes that have not reported theirs
 */
public record PathSurvey(List<HostPath> paths, List<Integer> silent) {
    private static final int NAMED_HOSTS_MAX = 10;

    public static PathSurvey of(HostPaths all) {
        return new PathSurvey(all.paths(), all.silent());
    }

    public SortedSet<String> hostsOf(int node) {
        return hosts(paths.stream().filter(path -> path.node() == node));
    }

    /** Those of the hosts that are connected to other nodes, but not to this one. */
    public SortedSet<String> lackingPathTo(int node, Set<String> among) {
        SortedSet<String> hosts = hosts(paths.stream().filter(path -> among.contains(path.host())));
        hosts.removeAll(hostsOf(node));
        return hosts;
    }

    /**
     * Finds the hosts that would lose their last path. A path of one protocol does not replace one
     * of the other, and neither does a path to a node that is in maintenance or cannot serve.
     */
    public List<StopObstacle> obstacles(ClusterSurvey survey, Set<Integer> stopped) {
        Set<Integer> fit = new TreeSet<>();
        Set<Integer> remaining = new TreeSet<>();
        for (NodeRecord node : survey.state().servers()) {
            int id = node.id().value();
            if (survey.rules().isFit(node)) {
                fit.add(id);
                if (!stopped.contains(id) && !node.isInMaintenance()) {
                    remaining.add(id);
                }
            }
        }
        Set<List<String>> served =
                paths.stream()
                        .filter(path -> remaining.contains(path.node()))
                        .map(path -> List.of(path.host(), path.protocol()))
                        .collect(Collectors.toSet());
        SortedSet<String> cutOff =
                hosts(
                        paths.stream()
                                .filter(path -> stopped.contains(path.node()))
                                .filter(path ->
                                        !served.contains(List.of(path.host(), path.protocol()))));
        List<StopObstacle> obstacles = new ArrayList<>();
        if (!cutOff.isEmpty()) {
            obstacles.add(
                    new StopObstacle(
                            HealthCode.HOST_PATHS_LOST.name(),
                            named(cutOff) + " would have no path left",
                            "connect %s to another node or shut %s down, or accept the pause with 'ashlar node maintenance begin --allow-pause'"
                                    .formatted(
                                            cutOff.size() == 1 ? "it" : "them",
                                            cutOff.size() == 1 ? "it" : "them")));
        }
        for (int node : silent) {
            if (stopped.contains(node) && fit.contains(node)) {
                obstacles.add(
                        new StopObstacle(
                                HealthCode.HOST_PATHS_LOST.name(),
                                "node %s has not reported which hosts use it".formatted(node),
                                "try again"));
            }
        }
        return obstacles;
    }

    /** For example "hosts a, b". */
    public static String named(SortedSet<String> hosts) {
        return (hosts.size() == 1 ? "host " : "hosts ")
                + PrintableText.some(
                        hosts.stream().map(PrintableText::escape).toList(), NAMED_HOSTS_MAX);
    }

    private static SortedSet<String> hosts(Stream<HostPath> paths) {
        return paths.map(HostPath::host).collect(Collectors.toCollection(TreeSet::new));
    }
}
