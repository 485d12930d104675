package io.ashlar.simulation.initiator;

import io.ashlar.common.NodeId;
import io.ashlar.common.VolumeId;
import io.ashlar.simulation.world.SimProcess;
import io.ashlar.volume.IoRequest;
import io.ashlar.volume.IoResult;
import io.ashlar.volume.PathState;
import java.util.SortedMap;

/** One connection of a host to one process, as the host's multipath layer uses it. */
public interface HostPath {
    /** Events for the host. */
    interface Listener {
        /** The login has completed. */
        void onUp(HostPath path);

        /** The path does not answer; everything on it must go by another one. */
        void onLost(HostPath path);

        void onResult(HostPath path, long tag, IoResult result);

        /** The abort is answered: the command can no longer take effect. */
        void onAborted(HostPath path, long tag);

        /** The LUN reset is answered: nothing that was sent before can take effect any more. */
        void onReset(HostPath path, VolumeId volume, long tag);

        /** The logout is answered: nothing that was sent by the path can take effect any more. */
        void onLoggedOut(HostPath path);

        /** The path states of some volume have changed. */
        void onPathsChanged(HostPath path);
    }

    SimProcess process();

    /** Begins the login; {@link Listener#onUp} reports its completion. */
    void login();

    void send(long tag, IoRequest request);

    void abort(long tag);

    void reset(VolumeId volume, long tag);

    /**
     * Whether every response on this path was acknowledged to the target; once false, it stays
     * false.
     */
    default boolean confirmsAll() {
        return true;
    }

    /** Starts a logout, if this kind of path supports one; {@link Listener#onLoggedOut} follows. */
    default boolean logout() {
        return false;
    }

    /** Sends a keep-alive; the reply updates {@link #heardAtNanos}. */
    void askIfThere();

    /** When the host last received anything on this path. */
    long heardAtNanos();

    /** Path states as the far end reports them. */
    SortedMap<NodeId, PathState> paths(VolumeId volume);

    /** A volume's size as the target reported it. */
    long bytes(VolumeId volume);

    /** The host stops listening on this path. What it has sent may still arrive. */
    void abandon();
}
