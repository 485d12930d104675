package io.ashlar.simulation.workload;

import io.ashlar.common.NodeId;
import io.ashlar.common.VolumeId;
import io.ashlar.common.reservation.Nexus;
import io.ashlar.common.reservation.ReservationChange;
import io.ashlar.common.reservation.ReservationType;
import io.ashlar.simulation.world.SimNetwork;
import io.ashlar.volume.IoError;
import io.ashlar.volume.IoRequest;
import io.ashlar.volume.IoResult;
import java.util.List;
import java.util.function.LongConsumer;

/**
 * A host that contends for a block: it repeatedly registers on all ports, reserves for registrants
 * and preempts the other host, while it keeps reading and writing regardless. It abandons paths
 * that do not respond, with their commands. {@link Rivalry} checks the responses.
 */
public final class Rival extends RovingHost {
    /** Its current step in acquiring the volume. */
    private enum Step {
        IDLE,
        REGISTER,
        RESERVE,
        PREEMPT
    }

    private final Rivalry rivalry;
    private final ReservationType type;
    private Step step = Step.IDLE;
    private boolean isStepOpen;

    public Rival(
            SimNetwork network,
            NodeId id,
            SimulatedHost.Targets targets,
            VolumeId volume,
            Rivalry rivalry,
            ReservationType type) {
        super(network, id, targets, volume);
        this.rivalry = rivalry;
        this.type = type;
    }

    @Override
    public void start() {
        rivalry.join(id);
        super.start();
    }

    private long key() {
        return id.value();
    }

    @Override
    void act() {
        if (step == Step.IDLE && !rivalry.isOwner(id) && random.chance(0.02)) {
            step = Step.REGISTER;
            rivalry.begins(id);
        }
        if (step != Step.IDLE && !isStepOpen) {
            sendStep();
        }
    }

    @Override
    void onPathGivenUp() {
        isStepOpen = false;
    }

    private void sendStep() {
        Nexus nexus = nexus();
        if (nexus == null) {
            return;
        }
        ReservationChange change =
                switch (step) {
                    case IDLE -> throw new IllegalStateException("nothing to do");
                    case REGISTER ->
                            new ReservationChange.Register(nexus, true, 0, key(), true, List.of());
                    case RESERVE -> new ReservationChange.Reserve(nexus, key(), type);
                    case PREEMPT ->
                            new ReservationChange.Preempt(
                                    nexus, key(), rivalry.other(id), type, random.chance(0.5));
                };
        if (step == Step.PREEMPT) {
            rivalry.preempts(id);
        }
        isStepOpen = true;
        send(new IoRequest.ChangeReservations(volume, change), this::onStep);
    }

    @Override
    Runnable writing(long value) {
        Rivalry.Moment sent = rivalry.now(id);
        return () -> rivalry.wrote(id, value, sent);
    }

    @Override
    LongConsumer reading() {
        Rivalry.Moment sent = rivalry.now(id);
        return value -> rivalry.read(id, value, sent, type.isExclusiveAccess());
    }

    private void onStep(IoResult result) {
        isStepOpen = false;
        boolean isDone = result instanceof IoResult.Done;
        boolean isConflict =
                result instanceof IoResult.Failed(IoError error)
                        && error == IoError.RESERVATION_CONFLICT;
        if (!isDone && !isConflict) {
            return; // it is retried
        }
        world.trace("%s: %s is %s", id, step, result);
        step =
                switch (step) {
                    case IDLE -> Step.IDLE;
                    case REGISTER -> isDone ? Step.RESERVE : Step.REGISTER;
                    case RESERVE -> Step.PREEMPT;
                    case PREEMPT -> {
                        if (isDone) {
                            rivalry.preempted(id);
                        }
                        rivalry.ends(id);
                        yield Step.IDLE;
                    }
                };
    }
}
