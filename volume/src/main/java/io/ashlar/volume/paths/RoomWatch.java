package io.ashlar.volume.paths;

import io.ashlar.volume.AssociationEvent;
import io.ashlar.volume.ingress.Ingress;

/**
 * Warns this node's hosts when free space is low: once, and again only after it has clearly
 * recovered. Owned by the volume shard.
 */
public final class RoomWatch {
    /** The hysteresis, in percent of capacity. */
    private static final int MARGIN_PERCENT = 2;

    private final Ingress ingress;
    private final int scarcePercent;
    private boolean isScarce;

    public RoomWatch(Ingress ingress, int scarcePercent) {
        this.ingress = ingress;
        this.scarcePercent = scarcePercent;
    }

    /** Checks the free space. Called a few times a second. */
    public void look(int freePercent) {
        if (freePercent > scarcePercent + MARGIN_PERCENT) {
            isScarce = false;
        } else if (freePercent <= scarcePercent && !isScarce) {
            isScarce = true;
            ingress.forEachAssociation((_, tell) -> tell.accept(new AssociationEvent.RoomScarce()));
        }
    }
}
