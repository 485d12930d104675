package io.ashlar.metadata.model;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Chooses what a full history drops, so that one project's activity cannot displace the entries of
 * others: the audit log, the idempotency keys and the ended jobs.
 */
public final class Eviction {
    private Eviction() {}

    /**
     * The position of the entry to drop. That is the oldest of the project with the most entries,
     * if it has more than its share or all projects have more than half; otherwise the oldest.
     *
     * @param projects of the entries, oldest first; empty for an entry of no project
     */
    public static int choose(List<String> projects) {
        Map<String, Integer> counts = new LinkedHashMap<>();
        projects.forEach(project -> counts.merge(project, 1, Integer::sum));
        int ofProjects = projects.size() - counts.getOrDefault("", 0);
        counts.remove("");
        return counts.entrySet().stream()
                .reduce((first, later) -> later.getValue() > first.getValue() ? later : first)
                .filter(most ->
                        most.getValue() > projects.size() / Limits.PROJECT_SHARE_DIVISOR
                                || ofProjects > projects.size() / 2)
                .map(most -> projects.indexOf(most.getKey()))
                .orElse(0);
    }
}
