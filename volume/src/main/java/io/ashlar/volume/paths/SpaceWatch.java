package io.ashlar.volume.paths;

import io.ashlar.volume.AssociationEvent;
import io.ashlar.volume.ingress.Ingress;

/**
 * Warns this node's hosts when free space is low: once, and again only after it has clearly
 * recovered. Owned by the volume shard.
 */
public final class SpaceWatch {
    /** The hysteresis, in percent of capacity. */
    private static final int MARGIN_PERCENT = 2;

    private final Ingress ingress;
    private final int lowSpacePercent;
    private boolean isLow;

    public SpaceWatch(Ingress ingress, int lowSpacePercent) {
        this.ingress = ingress;
        this.lowSpacePercent = lowSpacePercent;
    }

    /** Checks the free space. Called a few times a second. */
    public void check(int freePercent) {
        if (freePercent > lowSpacePercent + MARGIN_PERCENT) {
            isLow = false;
        } else if (freePercent <= lowSpacePercent && !isLow) {
            isLow = true;
            ingress.forEachAssociation((_, tell) -> tell.accept(new AssociationEvent.SpaceLow()));
        }
    }
}
