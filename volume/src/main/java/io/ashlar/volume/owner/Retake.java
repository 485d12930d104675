package io.ashlar.volume.owner;

import io.ashlar.metadata.volumes.VolumeCommand;
import io.ashlar.volume.owner.ownership.OwnerContext;
import java.util.function.BooleanSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Makes an owner take a volume over from itself at the next access epoch. Any command submitted
 * under the current epoch has then either been applied or never will be (docs/dev/protocol.md,
 * "Moves" and "Barriers").
 */
final class Retake {
    private static final Logger LOG = LoggerFactory.getLogger(Retake.class);

    private Retake() {}

    /**
     * Submits the takeover until the view shows another access epoch.
     *
     * @param isOver whether it is no longer needed
     */
    static void begin(OwnedVolume volume, OwnerContext context, BooleanSupplier isOver) {
        if (isOver.getAsBoolean()) {
            return;
        }
        context.metadata()
                .submit(
                        new VolumeCommand.TakeOwnership(
                                volume.id, volume.accessEpoch, context.post().self()),
                        context.shard(),
                        outcome -> {
                            context.readView().run();
                            if (!isOver.getAsBoolean()) {
                                LOG.warn(
                                        "the access epoch of {} has not been raised yet: {}",
                                        volume.id,
                                        outcome);
                                context.shard()
                                        .schedule(
                                                context.settings().busyRetry().toNanos(),
                                                () -> begin(volume, context, isOver));
                            }
                        });
    }
}
