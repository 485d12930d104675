package io.ashlar.metadata.recovery;

import io.ashlar.common.DeviceId;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/**
 * A recovery, from the survey to the first state of the new generation (ADR 31). The node and the
 * simulation both run this.
 */
public final class RecoveryProposal {
    private final Participants participants;
    private final Choices choices;
    private final DeviceList list;
    private final RecoveryPlan plan;

    /**
     * Surveys the devices, and changes nothing.
     *
     * @param nowMillis since 1970
     * @throws RecoveryRefusal if the choices leave open which devices take part
     */
    public RecoveryProposal(Participants participants, Choices choices, long nowMillis) {
        this.participants = participants;
        this.choices = choices;
        list = new DeviceList(participants.inventories(), choices);
        List<Survey> surveys = participants.survey(list.devices);
        Set<DeviceId> unread = new TreeSet<>(list.devices);
        surveys.forEach(survey -> survey.node().devices().forEach(unread::remove));
        if (!unread.isEmpty()) {
            throw new RecoveryRefusal(
                    "the devices %s cannot be opened, and their nodes' logs say why; repair them, or add them to --lost",
                    unread);
        }
        long generation = nowMillis;
        for (Inventory node : participants.inventories()) {
            generation = Math.max(generation, node.newestGeneration() + 1);
        }
        plan =
                new RecoveryPlan(
                        list.saved, surveys, generation, list.lacksWitness(), choices::keeps);
        if (!plan.keepingNodes.isEmpty() && choices.keep().isEmpty()) {
            throw new RecoveryRefusal(
                    "replicas on %s have writes that the cluster lost when a disk was restored from an earlier image, and the two histories cannot be merged; give --keep one of these nodes to keep those writes, or another server to keep what the cluster has written since",
                    RecoveryReport.nodes(plan.keepingNodes));
        }
    }

    /** What is kept and what is lost, for the operator. */
    public String report() {
        return RecoveryReport.of(list, plan);
    }

    /** The options by which the operator has yet to consent to a loss. */
    public List<String> missingConsents() {
        List<String> options = new ArrayList<>();
        Choices.missingConsent(volumesWithLoss(), choices.acceptedLosses()).ifPresent(options::add);
        if (plan.isOutdated() && !choices.acceptsOldState()) {
            options.add("--accept-old-state");
        }
        return options;
    }

    public List<String> volumesWithLoss() {
        return List.copyOf(plan.losses.keySet());
    }

    /** The devices that take part. */
    public Set<DeviceId> devices() {
        return Collections.unmodifiableSet(list.devices);
    }

    /**
     * Stamps all devices, and only then begins the generation. If this is interrupted, a new
     * proposal continues from the same devices.
     *
     * @throws RecoveryRefusal if a consent is missing
     */
    public void apply() {
        checkConsents();
        participants.prepare(plan.state());
        long generation = plan.state().recovery().generation();
        list.nodes.stream()
                .skip(1)
                .forEach(node -> participants.stamp(node.node().id(), generation, list.devices));
        participants.begin(plan.state(), list.devices);
    }

    /**
     * @throws RecoveryRefusal if a consent is missing
     */
    public void checkConsents() {
        if (!missingConsents().isEmpty()) {
            throw new RecoveryRefusal(
                    "nothing was changed; bring back more nodes and disks, or accept these losses by adding %s",
                    String.join(" ", missingConsents()));
        }
    }
}
