package io.ashlar.metadata.projects;

import io.ashlar.metadata.model.Names;
import io.ashlar.metadata.model.SortedMaps;
import java.util.Collections;
import java.util.HashMap;
import java.util.Map;
import java.util.SortedMap;

/**
 * The projects of a cluster (ADR 36). Immutable.
 *
 * <p>A volume, host group, schedule or token belongs to a project by its qualified name, {@code
 * PROJECT:NAME}. Hosts are named by their initiators, so their projects are listed here.
 *
 * @param all by name
 * @param hosts the project of each host that has one
 * @param owners of the settings on the projects' objects
 */
public record Projects(
        SortedMap<String, Project> all, SortedMap<String, String> hosts, SettingOwners owners) {
    public static final Projects EMPTY =
            new Projects(
                    Collections.emptySortedMap(),
                    Collections.emptySortedMap(),
                    SettingOwners.EMPTY);

    private static final char SEPARATOR = ':';

    /**
     * A project.
     *
     * @param index the log index of its creation; it differs if the name is reused
     */
    public record Project(long index, ProjectAmounts quotas) {}

    public static String qualified(String project, String name) {
        return project + SEPARATOR + name;
    }

    /** Empty if the name is not qualified. */
    public static String projectOf(String name) {
        return name.substring(0, Math.max(0, name.indexOf(SEPARATOR)));
    }

    /** Whether {@link #projectOf} gives this project. */
    public static boolean isIn(String name, String project) {
        return Math.max(0, name.indexOf(SEPARATOR)) == project.length() && name.startsWith(project);
    }

    /** The name without its project. */
    public static String localName(String name) {
        return name.substring(name.indexOf(SEPARATOR) + 1);
    }

    /** Whether the text has the syntax of a plain or a qualified name. */
    public static boolean isWellFormed(String name) {
        return Names.isName(name)
                || (Names.isName(projectOf(name)) && Names.isName(localName(name)));
    }

    /** Whether the text is a plain name, or a name in a project that exists. */
    public boolean admits(String name) {
        return Names.isName(name) || (isWellFormed(name) && all.containsKey(projectOf(name)));
    }

    /** Empty if the host is in no project. */
    public String ofHost(String host) {
        return hosts.getOrDefault(host, "");
    }

    /** The number of hosts of each project that has any. */
    public Map<String, Long> hostCounts() {
        Map<String, Long> counts = new HashMap<>();
        hosts.values().forEach(project -> counts.merge(project, 1L, Long::sum));
        return counts;
    }

    public Projects withAll(SortedMap<String, Project> others) {
        return new Projects(SortedMaps.copyOf(others), hosts, owners);
    }

    public Projects withHosts(SortedMap<String, String> others) {
        return new Projects(all, SortedMaps.copyOf(others), owners);
    }

    public Projects with(SettingOwners others) {
        return new Projects(all, hosts, others);
    }
}
