package io.ashlar.backup;

import io.ashlar.backup.store.ObjectStore;
import java.util.HashSet;
import java.util.NavigableSet;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * One listing of a series' {@code manifests} directory. It may be incomplete.
 *
 * @param claimed runs that a backup has taken
 * @param abandoned runs that no backup can take
 * @param damaged runs that are marked as damaged
 * @param archived runs whose manifest is archived
 */
record RunListing(
        NavigableSet<Long> published,
        NavigableSet<Long> claimed,
        NavigableSet<Long> abandoned,
        Set<Long> deleted,
        Set<Long> damaged,
        Set<Long> archived) {
    static final String CLAIM = ".claim";
    static final String DELETED = ".deleted";
    static final String DAMAGED = ".damaged";

    private static final Pattern NAME = Pattern.compile("(\\d{10})(.*)");

    static RunListing of(Series series) {
        var runs =
                new RunListing(
                        new TreeSet<>(),
                        new TreeSet<>(),
                        new TreeSet<>(),
                        new HashSet<>(),
                        new HashSet<>(),
                        new HashSet<>());
        for (ObjectStore.Entry entry : series.list(Series.MANIFESTS)) {
            Matcher name = NAME.matcher(entry.name());
            if (!name.matches()) {
                continue;
            }
            Long run = Long.valueOf(name.group(1));
            switch (name.group(2)) {
                case "" -> {
                    runs.published.add(run);
                    if (entry.isArchived()) {
                        runs.archived.add(run);
                    }
                }
                case CLAIM -> (entry.bytes() == 0 ? runs.abandoned : runs.claimed).add(run);
                case DELETED -> runs.deleted.add(run);
                case DAMAGED -> runs.damaged.add(run);
                default -> {} // a file that is being written
            }
        }
        return runs;
    }

    /** The runs that have, or had, a manifest. */
    NavigableSet<Long> committed() {
        NavigableSet<Long> all = new TreeSet<>(published);
        all.addAll(claimed);
        return all;
    }
}
