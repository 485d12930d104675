package io.ashlar.control.volumes;

import io.ashlar.common.PrintableText;
import io.ashlar.common.VolumeId;
import io.ashlar.control.core.Barriers;
import io.ashlar.control.core.ChangeRequest;
import io.ashlar.control.core.ControlAccess;
import io.ashlar.control.core.ControlException;
import io.ashlar.metadata.hosts.HostCommand;
import io.ashlar.metadata.model.Command;
import io.ashlar.metadata.state.ControlState;
import io.ashlar.metadata.volumes.VolumeCommand;
import io.ashlar.metadata.volumes.VolumeRecord;
import io.ashlar.volume.HostFencing;
import io.ashlar.volume.VolumeSnapshots;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.LongFunction;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Makes the changes by which hosts lose access to volumes, and returns only when those hosts are
 * fenced (docs/dev/protocol.md, "Mappings"). Blocks the calling thread.
 */
public record Unmapping(ControlAccess control, VolumeSnapshots snapshots, HostFencing fencing) {
    private static final Logger LOG = LoggerFactory.getLogger(Unmapping.class);

    /** Long enough to replace an owner that has lost contact with the Raft leader. */
    private static final Duration TIMEOUT = Duration.ofSeconds(15);

    private static final int NAMED_VOLUMES_MAX = 5;

    public void submit(Command command, VolumeId volume) {
        submit(command, _ -> List.of(volume));
    }

    public void submit(Command command, Function<ControlState, Collection<VolumeId>> affected) {
        run(() -> control.submit(command), affected);
    }

    /**
     * Also fences if the change ends with {@code not_found}. That is the answer to a retry whose
     * first attempt was applied but not confirmed, and callers take it as success.
     *
     * @param affected the volumes that may lose a host; evaluated before and after the change
     */
    public void run(Runnable change, Function<ControlState, Collection<VolumeId>> affected) {
        var volumes = new TreeSet<>(affected.apply(control.current()));
        ControlException notFound = null;
        try {
            change.run();
        } catch (ControlException e) {
            if (!e.is(ControlException.Kind.NOT_FOUND)) {
                throw e;
            }
            notFound = e;
        }
        volumes.addAll(affected.apply(control.newest()));
        fence(volumes, "the mapping is removed, but the host's I/O");
        if (!ChangeRequest.isCurrentDryRun()) {
            volumes.forEach(this::deleteIfUnusedView);
        }
        if (notFound != null) {
            throw notFound;
        }
    }

    /**
     * Deletes the view of a snapshot after its last unmap. If that fails, repeating the unmap does
     * it.
     */
    private void deleteIfUnusedView(VolumeId id) {
        ControlState state = control.unfiltered();
        VolumeRecord view = state.volumes().get(id);
        if (view == null
                || !state.mappingBook().snapshotViews().containsKey(id)
                || state.mappingBook().modes().containsKey(id)) {
            return;
        }
        LongFunction<Command> delete =
                epoch -> new HostCommand.KeepMappings(new VolumeCommand.DeleteVolume(id, epoch));
        var held = Barriers.atEpochOf(id, delete);
        try {
            control.submittedPlain(
                    done -> snapshots.change(List.of(id), held, Runnable::run, done));
        } catch (ControlException e) {
            if (!e.is(ControlException.Kind.NOT_FOUND)
                    && !e.failure().code().equals("in_use")) { // neither deleted nor mapped again
                throw ControlException.unknownOutcome(
                        "the snapshot is unmapped, but cannot be deleted yet, because the internal volume that exposed it was not removed",
                        "repeat the request");
            }
        }
    }

    /**
     * Waits until the owners have drained the I/O that the current mappings do not permit.
     *
     * @param subject of "may not have stopped" in the error
     */
    public void fence(Collection<VolumeId> volumes, String subject) {
        if (ChangeRequest.isCurrentDryRun()) {
            return;
        }
        Map<VolumeId, CompletableFuture<Boolean>> results = new TreeMap<>();
        for (VolumeId volume : volumes) {
            var result = new CompletableFuture<Boolean>();
            fencing.fenceUnmapped(volume, TIMEOUT, Runnable::run, result::complete);
            // The event loop that runs the other timeout may be stalled.
            results.put(
                    volume,
                    result.completeOnTimeout(false, TIMEOUT.toSeconds() + 1, TimeUnit.SECONDS));
        }
        results.values().removeIf(CompletableFuture::join);
        if (results.isEmpty()) {
            return;
        }
        List<String> names = results.keySet().stream().map(control.newest()::nameOf).toList();
        throw new ControlException(
                ControlException.Kind.UNCONFIRMED,
                "not_fenced",
                subject
                        + " may not have stopped: no owner of "
                        + PrintableText.some(names, NAMED_VOLUMES_MAX)
                        + " confirmed it within "
                        + TIMEOUT.toSeconds()
                        + " s",
                "repeat the request before another host uses the volume; 'ashlar health' shows why"
                        + " a volume is unavailable");
    }

    /**
     * Deletes a volume permanently while its owner holds its I/O. A deleted volume has no owner, so
     * it cannot be fenced afterwards. An unavailable volume is deleted without that.
     *
     * @param command builds the deletion from the volume and its access epoch
     * @return false if no owner held the volume, and nothing was changed
     */
    public boolean deleteHeld(VolumeRecord volume, BiFunction<VolumeId, Long, Command> command) {
        if (ChangeRequest.isCurrentDryRun()) {
            return false;
        }
        VolumeId id = volume.id();
        var held = Barriers.atEpochOf(id, epoch -> command.apply(id, epoch));
        try {
            control.submitted((asked, done) ->
                    snapshots.change(List.of(id), held.andThen(asked), Runnable::run, done));
            return true;
        } catch (ControlException e) {
            if (!e.failure().code().equals("stale")) {
                throw e;
            }
            LOG.warn("could not hold I/O to delete volume {}: {}", volume.name(), e.getMessage());
            return false;
        }
    }
}
