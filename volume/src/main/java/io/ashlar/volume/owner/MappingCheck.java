package io.ashlar.volume.owner;

import io.ashlar.common.VolumeId;
import io.ashlar.metadata.state.ControlState;
import io.ashlar.metadata.volumes.ImportRecord;
import io.ashlar.metadata.volumes.VolumeRecord;
import io.ashlar.volume.owner.ownership.OwnerContext;
import io.ashlar.volume.owner.parts.OwnedPart;
import io.ashlar.volume.rules.FenceRules.Rule;
import io.ashlar.volume.rules.ReadOnlyRules;
import io.ashlar.volume.rules.Visibility;
import java.util.HashSet;
import java.util.Set;

/**
 * Checks at the owner that a volume is mapped to a host (docs/dev/protocol.md, "Mappings"). Owned
 * by the volume's shard.
 *
 * <p>The ingress has seen a mapping, so if the owner sees none, one of the two views lags. A read
 * index decides which.
 */
final class MappingCheck {
    enum Verdict {
        MAPPED,
        UNMAPPED,
        /** A read index has been requested. */
        PENDING
    }

    private final VolumeId volume;
    private final OwnerContext context;
    private final Runnable onReadIndex;

    /** Hosts found mapped in the view at {@link #cachedIndex}. A host may have 1,000s of LUNs. */
    private final Set<String> cached = new HashSet<>();

    private long cachedIndex = -1;

    /** When the last read index that the view has reached was requested. */
    private long currentAsOfNanos;

    private boolean isReading;

    /**
     * @param onReadIndex checks the parts again whose verdict was pending
     */
    MappingCheck(VolumeId volume, OwnerContext context, Runnable onReadIndex) {
        this.volume = volume;
        this.context = context;
        this.onReadIndex = onReadIndex;
        this.currentAsOfNanos = context.clock().nanos();
    }

    /** According to this node's view, which may lag. {@link PartIntake#obstacle} checks imports. */
    boolean isMapped(String host) {
        ControlState view = context.metadata().state();
        if (view.index() != cachedIndex) {
            cachedIndex = view.index();
            cached.clear();
        }
        if (cached.contains(host)) {
            return true;
        }
        VolumeRecord record = view.volumes().get(volume);
        boolean isMapped =
                ImportRecord.isImport(host)
                        || (record != null && Visibility.isVisible(view, host, record));
        if (isMapped) {
            cached.add(host);
        }
        return isMapped;
    }

    /**
     * Whether the part's host has a read-only mapping that forbids it, according to this node's
     * view.
     */
    boolean isForbidden(OwnedPart part) {
        ControlState view = context.metadata().state();
        VolumeRecord record =
                view.mappingBook().modes().containsKey(volume) ? view.volumes().get(volume) : null;
        return record != null
                && ReadOnlyRules.forbids(part.message.action())
                && context.rules().has(Rule.MAPPING_CHECK)
                && Visibility.isReadOnly(view, part.message.host(), record);
    }

    Verdict check(OwnedPart part) {
        if (isMapped(part.message.host()) || !context.rules().has(Rule.MAPPING_CHECK)) {
            return Verdict.MAPPED;
        }
        if (currentAsOfNanos - part.nanos > 0) {
            return Verdict.UNMAPPED;
        }
        requestReadIndex();
        return Verdict.PENDING;
    }

    private void requestReadIndex() {
        if (isReading) {
            return;
        }
        isReading = true;
        long requestedNanos = context.clock().nanos();
        context.proof()
                .afterBarrier(() -> {
                    isReading = false;
                    currentAsOfNanos = requestedNanos;
                    onReadIndex.run();
                });
    }
}
