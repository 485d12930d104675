package io.ashlar.control.cluster;

import io.ashlar.api.Schemas;
import io.ashlar.api.Schemas.StopObstacle;
import io.ashlar.control.checks.survey.ClusterSurvey;
import io.ashlar.control.checks.survey.PathSurvey;
import io.ashlar.control.checks.survey.StopObstacles;
import io.ashlar.control.core.ControlAccess;
import io.ashlar.control.core.ControlException;
import io.ashlar.control.core.Lookup;
import io.ashlar.metadata.state.ControlState;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether nodes can be stopped together without losing the Raft majority, a placement group
 * or a host's last path. The answer describes the present and reserves nothing.
 */
public record StopCheckOperations(
        ControlAccess control, ClusterOperations cluster, Supplier<Schemas.HostPaths> hostPaths) {

    /**
     * @param list node ids, separated by commas
     * @throws ControlException if this node cannot confirm that its view is current
     */
    public Schemas.StopCheck check(@Nullable String list) {
        if (list == null || !list.matches("[0-9,]+")) {
            throw ControlException.invalid(
                    "'nodes' is not a list of node ids", "write for example nodes=2,5");
        }
        ControlState state = control.current();
        Set<Integer> stopped = new TreeSet<>();
        for (String id : list.split(",", -1)) {
            stopped.add(Lookup.node(state, id).id().value());
        }
        List<StopObstacle> obstacles = obstacles(state, stopped, Optional.of(paths()));
        return new Schemas.StopCheck(obstacles.isEmpty(), List.copyOf(stopped), obstacles);
    }

    PathSurvey paths() {
        return PathSurvey.of(hostPaths.get());
    }

    /**
     * @param paths empty if hosts may lose their last path
     */
    List<StopObstacle> obstacles(
            ControlState state, Set<Integer> stopped, Optional<PathSurvey> paths) {
        ClusterSurvey survey = cluster.survey(state);
        List<StopObstacle> obstacles = new ArrayList<>(StopObstacles.of(survey, stopped));
        paths.ifPresent(known -> obstacles.addAll(known.obstacles(survey, stopped)));
        Schemas.Condition wait = cluster.localStatus().upgradeWait().orElse(null);
        if (wait != null && !obstacles.isEmpty()) {
            // No node catches up during that wait, so only its own remedy helps.
            return List.of(new StopObstacle(wait.code(), wait.message(), wait.remedy()));
        }
        return obstacles;
    }
}
