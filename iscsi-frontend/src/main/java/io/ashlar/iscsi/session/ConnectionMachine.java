package io.ashlar.iscsi.session;

import io.ashlar.common.Check;
import io.ashlar.common.Shard;
import io.ashlar.common.data.DataArea;
import io.ashlar.common.data.Payload;
import io.ashlar.iscsi.login.LoginIdentity;
import io.ashlar.iscsi.login.LoginMachine;
import io.ashlar.iscsi.login.LoginOutcome;
import io.ashlar.iscsi.login.SessionParameters;
import io.ashlar.iscsi.pdu.InitiatorPdu;
import io.ashlar.iscsi.pdu.LoginRequestPdu;
import io.ashlar.iscsi.pdu.LoginStatus;
import io.ashlar.iscsi.pdu.PduDecoder;
import io.netty.buffer.ByteBuf;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * State machine of one iSCSI target connection, RFC 7143 section 8.1. Owned by one {@link Shard};
 * not thread-safe; does no I/O.
 *
 * <pre>
 *   XPT_UP ──login request──► IN_LOGIN ──agreed──► ASSOCIATING ──fenced──► LOGGED_IN
 *      │                         │      └─discovery──────┼──────────────────►  │
 *      │                         │                       │                  logout
 *      ▼                         ▼                       ▼                     ▼
 *   CLOSED ◄── refused, lost, timed out, replaced ── from any state ◄────── IN_LOGOUT
 * </pre>
 */
public final class ConnectionMachine implements PduDecoder.Receiver {
    private static final Logger LOG = LoggerFactory.getLogger(ConnectionMachine.class);

    /** Data segments during login, RFC 7143 section 13.12, in bytes. */
    private static final int LOGIN_DATA_BYTES_MAX = 8192;

    /** Maximum duration of a discovery session, in seconds. */
    static final int DISCOVERY_SECONDS_MAX = 60;

    enum State {
        XPT_UP,
        IN_LOGIN,
        ASSOCIATING,
        LOGGED_IN,
        IN_LOGOUT,
        CLOSED
    }

    /** Connection events other than received PDUs. */
    public sealed interface Event {
        /** The socket is closed. */
        record TransportLost(String reason) implements Event {}

        /** The socket is writable again. */
        record Writable() implements Event {}

        /** The initiator has read from a backlog of responses, which a ping cannot overtake. */
        record OutputProgress() implements Event {}

        /** A second has passed. */
        record Tick() implements Event {}

        /**
         * The target is about to shut down: the initiator has this many seconds to log out before
         * {@link Shutdown}.
         */
        record LogoutWanted(int seconds) implements Event {}

        /** The target shuts down. */
        record Shutdown() implements Event {}
    }

    private final TargetContext target;
    private final String peer;
    private final Shard shard;
    private final Effects effects;
    private final PduDecoder decoder;
    private final LoginMachine login;
    private State state = State.XPT_UP;
    private @Nullable Connection connection;
    private @Nullable Task begun;
    private long stamp;
    private int ticks;

    /** Seconds since login. */
    private int age;

    /**
     * @param peer the initiator's address, for the log
     */
    public ConnectionMachine(TargetContext target, String peer, Shard shard, Effects effects) {
        this.target = target;
        this.peer = peer;
        this.shard = shard;
        this.effects = effects;
        this.decoder = new PduDecoder(this, LOGIN_DATA_BYTES_MAX);
        this.login = new LoginMachine(target, target.login(), target.limits().commandWindow());
    }

    /** Commands that wait for memory or for task ordering. */
    int waitingCount() {
        return connection == null ? 0 : connection.session().waitingCount();
    }

    /** Whether the login has succeeded or failed. */
    public boolean isPastLogin() {
        return state != State.XPT_UP && state != State.IN_LOGIN;
    }

    /** Called by the transport: sets the digests and the segment limit for input from now on. */
    public void configureDecoder(boolean headerDigest, boolean dataDigest, int bytesMax) {
        decoder.configure(headerDigest, dataDigest, bytesMax);
    }

    /**
     * Handles bytes read from the socket; the caller releases the buffer.
     *
     * @param queueEmpty whether the read emptied the socket's receive queue
     */
    public void onRead(ByteBuf in, boolean queueEmpty) {
        assert shard.isCurrent();
        Connection running = connection;
        if (running != null && state == State.LOGGED_IN) {
            ticks = 0;
            // report the read before stamping the commands in it; a command that began in an
            // earlier read already has its stamp
            running.onRead(in.readableBytes(), queueEmpty);
        }
        decoder.decode(in);
    }

    /** Applies one event. */
    public void step(Event event) {
        assert shard.isCurrent();
        switch (event) {
            case Event.TransportLost(String reason) -> onLost(reason);
            case Event.Writable() -> {
                if (connection != null) {
                    connection.credit().admit();
                }
            }
            case Event.OutputProgress() -> {
                if (state == State.LOGGED_IN) {
                    ticks = 0;
                }
            }
            case Event.Tick() -> onTick();
            case Event.LogoutWanted(int seconds) -> onLogoutWanted(seconds);
            case Event.Shutdown() -> onShutdown();
        }
    }

    // ---- the stream

    @Override
    public void onFirstByte() {
        Connection running = connection;
        stamp = running != null && state == State.LOGGED_IN ? running.stamp() : 0;
    }

    @Override
    public void onHeader(InitiatorPdu pdu, DataArea area) {
        begun = null;
        Connection running = connection;
        if (running != null && state == State.LOGGED_IN) {
            begun = running.onHeader(pdu, area, stamp);
        }
    }

    @Override
    public void onPdu(InitiatorPdu pdu, DataArea area, boolean dataIntact) {
        switch (state) {
            case XPT_UP, IN_LOGIN -> {
                if (pdu instanceof LoginRequestPdu request) {
                    onLogin(request, area);
                } else {
                    drop("first PDU is no login request");
                }
            }
            case ASSOCIATING -> drop("PDU before the login was answered");
            case LOGGED_IN -> {
                Connection running = connection;
                if (running != null) {
                    running.onPdu(pdu, area, dataIntact, begun);
                }
            }
            case IN_LOGOUT, CLOSED -> {}
        }
    }

    @Override
    public void onBroken(String reason) {
        drop(reason);
    }

    // ---- login

    private void onLogin(LoginRequestPdu request, DataArea area) {
        if (state == State.XPT_UP) {
            moveTo(State.IN_LOGIN);
        }
        LoginOutcome outcome = login.onRequest(request, area.array(), area.offset(), area.length());
        switch (outcome) {
            case LoginOutcome.Reply(var response, var text) -> effects.send(response, text);
            case LoginOutcome.Refusal(var response, var status, var reason) -> {
                effects.send(response, Payload.EMPTY);
                drop("login refused, " + status + ": " + reason);
            }
            case LoginOutcome.Established agreed -> onAgreed(agreed);
        }
    }

    private void onAgreed(LoginOutcome.Established agreed) {
        moveTo(State.ASSOCIATING);
        LoginIdentity identity = agreed.identity();
        boolean isLeading = identity.tsih() == 0;
        Session session =
                isLeading
                        ? new Session(
                                target,
                                identity,
                                agreed.parameters(),
                                agreed.response().expCmdSn(),
                                shard)
                        : target.sessions().find(identity);
        if (session == null) {
            refuse(agreed, LoginStatus.SESSION_DOES_NOT_EXIST);
            return;
        }
        if (!session.shard().isCurrent()) {
            // the session was created after this login began, so the initiator cannot know its TSIH
            refuse(agreed, LoginStatus.CANNOT_INCLUDE_IN_SESSION);
            return;
        }
        Connection begins =
                new Connection(
                        session,
                        target,
                        identity.cid(),
                        agreed.parameters().within(session.agreed()),
                        login.statSn(),
                        effects,
                        new Lifecycle());
        connection = begins;
        if (isLeading) {
            session.begin(begins, status -> onAnswer(agreed, begins, status));
        } else {
            session.add(begins, status -> onAnswer(agreed, begins, status));
        }
    }

    /** The session has accepted or rejected the connection. */
    private void onAnswer(LoginOutcome.Established agreed, Connection begins, LoginStatus status) {
        if (state != State.ASSOCIATING) {
            return; // closed in the meantime
        }
        if (status == LoginStatus.SUCCESS) {
            onEstablished(agreed, begins);
        } else {
            refuse(agreed, status);
        }
    }

    private void refuse(LoginOutcome.Established agreed, LoginStatus status) {
        var inSameStage = agreed.response().with().transit(false).continued(false).nextStage(0);
        effects.send(inSameStage.status(status.code()).build(), Payload.EMPTY);
        drop("login refused, " + status);
    }

    private void onEstablished(LoginOutcome.Established agreed, Connection begins) {
        Session session = begins.session();
        moveTo(State.LOGGED_IN);
        ticks = 0;
        effects.send(
                agreed.response()
                        .with()
                        .tsih(session.tsih())
                        .expCmdSn(session.expCmdSn())
                        .maxCmdSn(session.maxCmdSn())
                        .build(),
                agreed.text());
        SessionParameters parameters = agreed.parameters();
        // the last login response has no digests yet, section 6.3.4
        effects.configure(
                parameters.headerDigest(),
                parameters.dataDigest(),
                parameters.maxReceiveDataSegmentLength());
    }

    // ---- termination

    private void onTick() {
        ticks++;
        switch (state) {
            case XPT_UP, IN_LOGIN, ASSOCIATING -> {
                if (ticks > target.limits().loginSeconds()) {
                    drop("login took too long");
                }
            }
            case LOGGED_IN -> {
                Connection running = connection;
                int idle = target.limits().idleSeconds();
                if (running == null) {
                    return;
                }
                age++;
                boolean discovery = running.session().identity().discovery();
                if (discovery && age > DISCOVERY_SECONDS_MAX) {
                    drop("discovery took more than " + DISCOVERY_SECONDS_MAX + " s");
                } else if (ticks > idle + target.limits().answerSeconds()) {
                    drop("no response for " + ticks + " s");
                } else if (ticks == idle && !discovery && !running.pings().isInProgress()) {
                    running.pings().request(() -> {});
                }
            }
            case IN_LOGOUT, CLOSED -> {}
        }
    }

    /** A connection without commands is closed immediately. */
    private void onLogoutWanted(int seconds) {
        Connection running = connection;
        if (state == State.LOGGED_IN
                && running != null
                && !running.session().identity().discovery()) {
            running.requestLogout(seconds);
        } else if (state != State.IN_LOGOUT) {
            onShutdown();
        }
    }

    /**
     * Closes all connections of the session together, so that the initiator is notified on each.
     */
    private void onShutdown() {
        String reason = "target shuts down";
        if (state == State.LOGGED_IN && connection != null) {
            connection.session().terminate(reason);
        }
        drop(reason);
    }

    private void onEnd(String reason) {
        if (state == State.LOGGED_IN && connection != null) {
            connection.announceEnd();
        }
        drop(reason);
    }

    private void onLost(String reason) {
        if (state == State.CLOSED) {
            return;
        }
        if (state == State.XPT_UP || state == State.IN_LOGOUT) {
            close();
        } else {
            drop(reason);
        }
    }

    /** Closes the connection from the target's side and logs the reason. */
    private void drop(String reason) {
        if (state == State.CLOSED) {
            return;
        }
        Connection running = connection;
        LOG.info(
                "iSCSI connection from {}{} closed: {}",
                peer,
                running == null ? "" : " (" + running.session().identity().initiatorPort() + ")",
                reason);
        if (running != null && !running.isEnded()) {
            running.end(() -> {});
        }
        close();
    }

    private void close() {
        if (state == State.CLOSED) {
            return;
        }
        moveTo(State.CLOSED);
        decoder.stop();
        effects.close();
    }

    private void moveTo(State next) {
        Check.invariant(isLegal(state, next), "connection %s -> %s", state, next);
        state = next;
    }

    /** The transitions of the class comment's diagram. */
    static boolean isLegal(State from, State to) {
        return switch (from) {
            case XPT_UP -> to == State.IN_LOGIN || to == State.CLOSED;
            case IN_LOGIN -> to == State.ASSOCIATING || to == State.CLOSED;
            case ASSOCIATING -> to == State.LOGGED_IN || to == State.CLOSED;
            case LOGGED_IN -> to == State.IN_LOGOUT || to == State.CLOSED;
            case IN_LOGOUT -> to == State.CLOSED;
            case CLOSED -> false;
        };
    }

    /** The transport operations available to the full feature phase. */
    private final class Lifecycle implements Connection.Lifecycle {
        @Override
        public void onLogout() {
            if (state == State.LOGGED_IN) {
                moveTo(State.IN_LOGOUT);
                close();
            }
        }

        @Override
        public void onFatal(String reason) {
            onEnd(reason);
        }

        @Override
        public void drop(String reason) {
            ConnectionMachine.this.drop(reason);
        }

        @Override
        public byte[] headerBytes() {
            return decoder.headerBytes();
        }
    }
}
