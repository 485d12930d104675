package io.ashlar.csi.initiator;

import io.ashlar.csi.model.Portal;
import io.ashlar.csi.model.Target;
import java.io.IOException;
import java.util.List;
import java.util.Set;

/** One protocol's sessions. Callers change those of a target one at a time. */
interface Fabric {
    /** Checks the node's prerequisites, and sets up those that it can. */
    void prepare(Target target) throws IOException;

    /** All of the machine's sessions, also those of other programs. */
    List<Session> sessions();

    default List<Session> sessions(Target target) {
        return sessions().stream().filter(session -> session.target().equals(target)).toList();
    }

    /** The WWIDs of the multipath devices that have a path through the session. */
    Set<String> devices(Session session);

    void connect(Target target, Portal portal) throws IOException;

    void disconnect(Session session) throws IOException;

    /** Asks one portal for all portals of the target, including those of nodes that are down. */
    List<Portal> discover(Target target, Portal portal) throws IOException;
}
