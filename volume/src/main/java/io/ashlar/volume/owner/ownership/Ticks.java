package io.ashlar.volume.owner.ownership;

import io.ashlar.volume.wire.HandOver;
import java.util.List;

/**
 * The ticks with which one loop's volumes mark admissions and aborts (docs/dev/protocol.md,
 * "Tickets"). A ticket above a mark was issued after the marked event. Owned by that loop.
 */
public final class Ticks {
    private final IssuedTicks issued;
    private long marked;

    public Ticks(IssuedTicks issued) {
        this.issued = issued;
    }

    /** Marks an event that later tickets must be newer than, and returns its tick. */
    public long mark() {
        marked = issued.current();
        return marked;
    }

    /** Returns a tick that is newer than every mark. */
    public long fresh() {
        if (marked >= issued.current()) {
            issued.advance();
        }
        return issued.current();
    }

    /** See {@link IssuedTicks#ages}. */
    List<HandOver.Age> ages() {
        return issued.ages();
    }

    /** Whether the tick was issued within the age bound. False if in doubt. */
    boolean isYoung(long tick) {
        return issued.isYoung(tick);
    }
}
