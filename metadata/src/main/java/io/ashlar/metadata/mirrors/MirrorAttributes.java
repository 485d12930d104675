package io.ashlar.metadata.mirrors;

import io.ashlar.metadata.model.Limits;
import io.ashlar.metadata.model.QosLimits;
import io.ashlar.metadata.projects.Projects;
import java.util.Collections;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;

/** The attributes of a volume that a point records besides its data. */
public record MirrorAttributes(String name, SortedMap<String, String> labels, QosLimits limits) {
    public MirrorAttributes {
        labels = Collections.unmodifiableSortedMap(new TreeMap<>(labels));
    }

    /** A free name, in the same project, for a volume that cannot have or keep {@code name}. */
    public static String substitute(String name, Predicate<String> isTaken) {
        int excess = Projects.localName(name).length() + "-copy99999".length() - Limits.NAME_MAX;
        String start = name.substring(0, name.length() - Math.max(0, excess)) + "-copy";
        String free = start;
        for (int number = 2; isTaken.test(free); number++) {
            free = start + number;
        }
        return free;
    }
}
