package io.ashlar.iscsi.session;

import io.ashlar.common.Shard;
import io.ashlar.iscsi.login.LoginIdentity;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The normal sessions of a target, by initiator port: a login with the same initiator name and ISID
 * takes the former one's place (session reinstatement, RFC 7143 section 6.3.5), or, with its TSIH,
 * adds a connection to it. Safe for use by any thread.
 */
public final class SessionRegistry {
    private static final int TSIH_MAX = 0xFFFF;

    /** Limit on concurrent discovery sessions, which need no authentication and are short. */
    static final int DISCOVERIES_MAX = 128;

    private final Map<String, Session> byPort = new HashMap<>();
    private final Map<Integer, Session> byTsih = new HashMap<>();
    private int lastTsih;
    private int discoveries;

    /**
     * Registers a session and terminates the one that it replaces.
     *
     * @return its TSIH, or 0 if none is free
     */
    int enter(Session session) {
        Session former;
        int tsih;
        synchronized (this) {
            tsih = freeTsih();
            if (tsih == 0) {
                return 0;
            }
            byTsih.put(tsih, session);
            former = byPort.put(session.identity().initiatorPort(), session);
            if (former != null) {
                byTsih.values().remove(former);
            }
        }
        if (former != null) {
            former.onReplaced();
        }
        return tsih;
    }

    /** The session to which a login wants to add a connection; null if it has none of that TSIH. */
    synchronized @Nullable Session find(LoginIdentity identity) {
        Session session = byTsih.get(identity.tsih());
        return session != null && byPort.get(identity.initiatorPort()) == session ? session : null;
    }

    /** The shard that serves a session's connections; null for an unknown TSIH. */
    public synchronized @Nullable Shard shard(int tsih) {
        Session session = byTsih.get(tsih);
        return session == null ? null : session.shard();
    }

    /** Ends all sessions of a host with this node, RFC 7143 section 11.5.1. */
    void onColdReset(String host) {
        List<Session> sessions;
        synchronized (this) {
            sessions =
                    byPort.values().stream()
                            .filter(each -> each.identity().initiatorName().equals(host))
                            .toList();
        }
        sessions.forEach(Session::onColdReset);
    }

    /** Unregisters a session, unless another has already replaced it. */
    synchronized void leave(Session session) {
        if (byPort.remove(session.identity().initiatorPort(), session)) {
            byTsih.values().remove(session);
        }
    }

    /**
     * Reserves a slot for a discovery session.
     *
     * @return whether one was free; if so, {@link #leaveDiscovery} must follow
     */
    synchronized boolean enterDiscovery() {
        if (discoveries == DISCOVERIES_MAX) {
            return false;
        }
        discoveries++;
        return true;
    }

    synchronized void leaveDiscovery() {
        discoveries--;
    }

    /** The initiators of the normal sessions, in no order. */
    public synchronized List<LoginIdentity> identities() {
        return byPort.values().stream().map(Session::identity).toList();
    }

    /** The number of normal sessions. */
    public synchronized int size() {
        return byPort.size();
    }

    private int freeTsih() {
        for (int tries = 0; tries < TSIH_MAX; tries++) {
            lastTsih = lastTsih == TSIH_MAX ? 1 : lastTsih + 1;
            if (!byTsih.containsKey(lastTsih)) {
                return lastTsih;
            }
        }
        return 0;
    }
}
