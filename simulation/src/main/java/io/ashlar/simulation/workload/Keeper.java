package io.ashlar.simulation.workload;

import io.ashlar.common.NodeId;
import io.ashlar.common.VolumeId;
import io.ashlar.common.reservation.Nexus;
import io.ashlar.common.reservation.ReservationChange;
import io.ashlar.simulation.world.SimNetwork;
import io.ashlar.simulation.world.SimWorld;
import io.ashlar.volume.IoRequest;
import io.ashlar.volume.IoResult;
import java.util.function.LongConsumer;

/**
 * A host that takes turns with others write-protecting a volume, and keeps reading and writing
 * regardless. {@link Custody} checks the responses.
 */
public final class Keeper extends RovingHost {
    private final Custody custody;

    /** When it clears the protection that it has set. */
    private long untilNanos;

    private boolean isStepOpen;

    public Keeper(
            SimNetwork network,
            NodeId id,
            SimulatedHost.Targets targets,
            VolumeId volume,
            Custody custody) {
        super(network, id, targets, volume);
        this.custody = custody;
    }

    @Override
    void act() {
        if (custody.isFree() && random.chance(0.1)) {
            custody.take(id);
        }
        Nexus nexus = nexus();
        if (!custody.isOf(id) || isStepOpen || nexus == null) {
            return;
        }
        if (!custody.isEnding() && !custody.isProtected()) {
            change(new ReservationChange.Protect(nexus, true), this::onProtected);
        } else if (custody.isEnding() || world.nowNanos() > untilNanos) {
            custody.ends();
            change(new ReservationChange.Protect(nexus, false), custody::over);
        }
    }

    /** The change is retried until it succeeds. */
    private void change(ReservationChange change, Runnable done) {
        isStepOpen = true;
        send(
                new IoRequest.ChangeReservations(volume, change),
                result -> {
                    isStepOpen = false;
                    if (result instanceof IoResult.Done) {
                        done.run();
                    }
                });
    }

    private void onProtected() {
        untilNanos = world.nowNanos() + random.between(100 * SimWorld.MILLI, 2 * SimWorld.SECOND);
        custody.begins();
    }

    @Override
    void onPathGivenUp() {
        isStepOpen = false;
    }

    @Override
    Runnable writing(long value) {
        long sent = custody.window();
        return () -> custody.wrote(id, value, sent);
    }

    @Override
    LongConsumer reading() {
        long sent = custody.window();
        return value -> custody.read(id, value, sent);
    }
}
