package io.ashlar.simulation.links;

import io.ashlar.simulation.SimulatedCluster;
import io.ashlar.simulation.check.History;
import io.ashlar.simulation.check.Operation;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/** Which chunks a cluster's hosts could use. */
public final class Served {
    private Served() {}

    /**
     * Runs the cluster, and returns the chunks with an operation that began and succeeded
     * meanwhile.
     */
    public static Set<String> during(SimulatedCluster cluster, long nanos) {
        History history = cluster.ledger().history();
        long since = history.now();
        cluster.world().runFor(nanos);
        Set<String> served = new TreeSet<>();
        history.registers()
                .forEach((register, operations) -> {
                    if (operations.stream()
                            .anyMatch(each ->
                                    each.begin() > since
                                            && each.outcome() == Operation.Outcome.DONE)) {
                        served.add(chunk(register));
                    }
                });
        return served;
    }

    public static List<String> all(SimulatedCluster cluster) {
        return cluster.regions().stream()
                .map(region -> chunk(region.register()))
                .distinct()
                .toList();
    }

    /** The blocks of a chunk have the same primary and owner. */
    private static String chunk(String register) {
        return register.substring(0, register.indexOf('@'));
    }
}
