package io.ashlar.simulation;

import io.ashlar.chunkstore.ChunkDevice;
import io.ashlar.common.DeviceId;
import io.ashlar.common.PgId;
import io.ashlar.iscsi.session.TargetContext;
import io.ashlar.metadata.planning.Links;
import io.ashlar.replication.BlockGroups;
import io.ashlar.replication.ReplicationCounters;
import io.ashlar.replication.ScrubStatus;
import io.ashlar.simulation.world.SimMetadata;
import io.ashlar.simulation.world.SimProcess;
import io.ashlar.simulation.world.SimTransport;
import io.ashlar.volume.service.VolumeNode;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/** The software of a simulated process: the production code, assembled as in the daemon. */
public interface NodeProgram {
    /** Whether its budget for change records is small enough to be reached. */
    default boolean limitsChangeRecords() {
        return false;
    }

    /**
     * The volume layer of a process.
     *
     * @param iscsi its target, with the service that hosts use
     */
    record Volumes(VolumeNode node, TargetContext iscsi) {}

    /** The groups of the process as its owners and the invariants see them. */
    interface Running {
        /** Starts the program; the transport is already running. */
        void begin();

        BlockGroups groups();

        /**
         * The volume layer, if the program has one; otherwise a simulated owner drives the groups.
         */
        default Optional<Volumes> volumes() {
            return Optional.empty();
        }

        /**
         * Whether the process would answer a read of the group from its own store at this instant.
         */
        boolean holdsFullLease(PgId pg);

        /** The groups' counters; empty for a program without production groups. */
        default Optional<ReplicationCounters> counters() {
            return Optional.empty();
        }

        /**
         * The device from which the process would serve a local read of the group now, as a
         * non-primary; empty if it would not.
         */
        default Optional<DeviceId> readsNear(PgId pg) {
            return Optional.empty();
        }

        /** Whether it is isolated: it receives from too few peers to declare any of them down. */
        boolean isDeaf();

        /** The broken links that it knows of. */
        default Links links() {
            return Links.INTACT;
        }

        /** Whether it is the source of a catch-up. */
        boolean isTeaching();

        /** The scrub status of the groups of which it is primary, if the program scrubs. */
        default Optional<List<ScrubStatus>> scrubs() {
            return Optional.empty();
        }

        /** A description of its groups, for failure reports. */
        String describe();
    }

    /**
     * Builds the program and registers its message families with the transport, which starts
     * afterwards. @param fatal halts the process after an unrecoverable error
     */
    Running start(
            SimProcess process,
            SimTransport transport,
            SimMetadata metadata,
            List<ChunkDevice> devices,
            Consumer<String> fatal);
}
