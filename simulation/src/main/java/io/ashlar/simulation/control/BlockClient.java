package io.ashlar.simulation.control;

import io.ashlar.simulation.world.SimProcess;
import io.ashlar.volume.IoError;
import io.ashlar.volume.IoRequest;
import io.ashlar.volume.IoResult;
import java.util.LinkedHashMap;
import java.util.Map;

/** A host that sends one command at a time, through any node of a site. Its methods block. */
final class BlockClient {
    private final String name;
    private final SimScheduler scheduler;
    private final Map<SimProcess, HostSession> sessions = new LinkedHashMap<>();

    BlockClient(String name, SimScheduler scheduler) {
        this.name = name;
        this.scheduler = scheduler;
    }

    /** Waits for the result as long as the session lasts. */
    IoResult submit(ControlProgram.Node node, IoRequest request) {
        sessions.values().removeIf(session -> !session.isUp());
        return sessions.computeIfAbsent(
                        node.local().process(),
                        _ -> new HostSession(scheduler, node.local(), name, name))
                .submit(request)
                .orElse(new IoResult.Failed(IoError.UNREACHABLE));
    }

    /** Detaches from all volumes, as before a failover to another site. */
    void logOut() {
        sessions.values().forEach(HostSession::logOut);
        sessions.clear();
    }
}
