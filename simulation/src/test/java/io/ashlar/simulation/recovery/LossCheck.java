package io.ashlar.simulation.recovery;

import static java.util.stream.Collectors.counting;
import static java.util.stream.Collectors.groupingBy;

import io.ashlar.metadata.recovery.Choices;
import io.ashlar.metadata.state.ControlState;
import io.ashlar.simulation.check.Violation;
import io.ashlar.simulation.recovery.HostWrites.Reading;
import io.ashlar.simulation.recovery.HostWrites.Write;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;

/**
 * Checks that no acknowledged write on a surviving disk is lost without consent. If a listed device
 * has it, it is readable, or the proposal has named its volume. Any other device that has it was
 * given up by the operator, and {@link ForeignDeviceCheck} shows that it is unchanged.
 */
final class LossCheck {
    static final String NAME = "lost writes";

    /** What is known about one generation. */
    private static final class Account {
        /** The writes that it must serve, besides those that it has acknowledged. */
        final Set<Write> required = new HashSet<>();

        /** The writes whose loss the operator has accepted, and which it has not served since. */
        final Set<Write> waived = new HashSet<>();

        /** The disks that its recovery has listed. */
        final Set<StampedDisk> listed = new HashSet<>();
    }

    private final RecoverableCluster cluster;
    private final HostWrites writes;
    private final Map<Long, Account> accounts = new HashMap<>(Map.of(0L, new Account()));

    /** The disks that the operator has named as lost or has not kept, and not listed since. */
    private final Set<StampedDisk> givenUp = new HashSet<>();

    LossCheck(RecoverableCluster cluster, HostWrites writes) {
        this.cluster = cluster;
        this.writes = writes;
    }

    /** Checks the devices that a proposal with all its consents has listed. */
    void onProposed(Choices choices, StoppedNodes stopped, List<StampedDisk> listed) {
        Set<Write> kept = storedOn(listed);
        for (RecoverableNode node : cluster.nodes) {
            for (StampedDisk disk : node.disks) {
                boolean isNamed =
                        choices.isLost(node.id) || choices.lost().contains(disk.id().toString());
                boolean isSeen = stopped.nodes.contains(node) && disk.isMounted;
                if (listed.contains(disk)) {
                    givenUp.remove(disk);
                    if (isNamed) {
                        throw new Violation(
                                ForeignDeviceCheck.NAME, disk + " is named as lost, and listed");
                    }
                } else if (isNamed || (isSeen && choices.keep().isPresent())) {
                    givenUp.add(disk);
                } else if (!givenUp.contains(disk) && !kept.containsAll(writes.storedOn(disk))) {
                    throw new Violation(
                            NAME,
                            disk + " has writes that no listed device has, and was not named");
                }
            }
        }
    }

    private Set<Write> storedOn(Collection<StampedDisk> disks) {
        Set<Write> stored = new HashSet<>();
        disks.forEach(disk -> stored.addAll(writes.storedOn(disk)));
        return stored;
    }

    /**
     * A generation has begun, and no node has started in it yet.
     *
     * @param continued the generations to which all listed disks belonged
     * @param named the volumes for which the proposal has asked for consent
     */
    void onBegun(
            Generation generation,
            Set<Long> continued,
            List<StampedDisk> listed,
            List<String> named) {
        var account = new Account();
        account.listed.addAll(listed);
        account.required.addAll(storedOn(listed));
        List<Generation> formers =
                continued.stream().filter(accounts::containsKey).map(cluster::generation).toList();
        formers.forEach(former -> account.waived.addAll(accounts.get(former.id()).waived));
        for (Generation former : formers) {
            if (listed.containsAll(disksOf(former))) {
                account.required.addAll(requiredOf(former));
            }
        }
        ControlState state = generation.state();
        writes.acknowledged.keySet().stream()
                .filter(write ->
                        state.volumes().containsKey(write.volume())
                                && named.contains(state.volume(write.volume()).name()))
                .forEach(account.waived::add);
        account.required.removeAll(account.waived);
        accounts.put(generation.id(), account);
    }

    /** The disks that may have the only copy of a write, including those that are destroyed. */
    private Set<StampedDisk> disksOf(Generation generation) {
        Set<StampedDisk> disks = new HashSet<>(accounts.get(generation.id()).listed);
        disks.addAll(cluster.foreignCheck.formattedBy(generation.id()));
        return disks;
    }

    private Set<Write> requiredOf(Generation generation) {
        Set<Write> required = new HashSet<>(accounts.get(generation.id()).required);
        writes.acknowledged.forEach((write, by) -> {
            if (by == generation) {
                required.add(write);
            }
        });
        return required;
    }

    /** Whether all disks of the generation are in service. */
    boolean isComplete(Generation generation) {
        return cluster.serving(generation).stream()
                .flatMap(node -> node.opened().stream())
                .toList()
                .containsAll(disksOf(generation));
    }

    /**
     * Reads all writes. A read may fail while a disk is missing, or if the loss was accepted: the
     * group waits for fragments on nodes that are down. A required write never reads as zeros.
     */
    void check(Generation generation) {
        Account account = accounts.get(generation.id());
        boolean isComplete = isComplete(generation);
        Set<Write> required = requiredOf(generation);
        Predicate<Write> mustSucceed = write -> isComplete && !account.waived.contains(write);
        Map<Write, Reading> readings = writes.readAll(generation, mustSucceed);
        cluster.note(
                "generation %s must serve %s writes; reads: %s",
                generation.id(),
                required.size(),
                readings.values().stream()
                        .collect(groupingBy(each -> each, TreeMap::new, counting())));
        readings.forEach((write, reading) -> {
            if (reading == Reading.INTACT) {
                account.required.add(write);
                account.waived.remove(write);
            } else if (reading == Reading.MISSING
                    ? required.contains(write)
                    : mustSucceed.test(write)) {
                throw new Violation(
                        NAME,
                        "%s gives %s in generation %s, and no consent has named its volume"
                                .formatted(write, reading, generation.id()));
            }
        });
    }
}
