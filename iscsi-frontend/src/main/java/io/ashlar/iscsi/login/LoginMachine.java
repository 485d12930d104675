package io.ashlar.iscsi.login;

import static io.ashlar.iscsi.login.LoginFailure.initiatorError;

import io.ashlar.common.InitiatorName;
import io.ashlar.common.crypt.ChapSecrets;
import io.ashlar.common.crypt.Nonces;
import io.ashlar.common.data.Payload;
import io.ashlar.common.data.WireFormatException;
import io.ashlar.iscsi.pdu.LoginRequestPdu;
import io.ashlar.iscsi.pdu.LoginResponsePdu;
import io.ashlar.iscsi.pdu.LoginStatus;
import java.io.ByteArrayOutputStream;
import java.util.LinkedHashMap;
import java.util.Optional;
import java.util.SequencedMap;
import org.jspecify.annotations.Nullable;

/**
 * The login phase of one connection, RFC 7143 sections 6.3 and 11.12: requests in, {@link
 * LoginOutcome}s out. Independent of sockets and sessions; owned by the connection's shard.
 *
 * <pre>
 *   security (0) ──T,NSG=1──► operational (1) ──T,NSG=3──► full feature phase (3)
 *        └────────────────────T,NSG=3─────────────────────────────▲
 * </pre>
 */
public final class LoginMachine {
    /** The most text in one login response. Longer answers continue with the C bit. */
    private static final int RESPONSE_TEXT_BYTES_MAX = 8192;

    /** MaxCmdSN is below ExpCmdSN - 1, so that both are ignored. */
    private static final int NO_WINDOW = -1;

    /** The target properties that a login needs. */
    public interface Target {
        /** Whether the target accepts logins now. */
        boolean isReady();

        String name();

        int portalGroupTag();

        /** Returns an initiator's CHAP secrets, if it has any. */
        Optional<ChapSecrets> chap(String initiatorName);

        /** Returns the source of challenges. */
        Nonces nonces();
    }

    private final Target target;
    private final LoginLimits limits;
    private final int commandWindow;
    private final Authentication authentication;
    private final Negotiation negotiation;
    private final ByteArrayOutputStream text = new ByteArrayOutputStream();
    private byte[] unsent = new byte[0];
    private int unsentFrom;

    /** The login's first request. */
    private @Nullable LoginRequestPdu first;

    private @Nullable LoginIdentity identity;
    private int stage = LoginRequestPdu.SECURITY;
    private int statSn = 1;
    private int requests;

    /**
     * @param commandWindow how many commands may be sent at once after the login
     */
    public LoginMachine(Target target, LoginLimits limits, int commandWindow) {
        this.target = target;
        this.limits = limits;
        this.commandWindow = commandWindow;
        this.authentication = new Authentication(target.name(), target.nonces());
        this.negotiation = new Negotiation(limits);
    }

    /** The StatSN of the next response. */
    public int statSn() {
        return statSn;
    }

    /** Handles one Login Request with its text. */
    public LoginOutcome onRequest(LoginRequestPdu request, byte[] data, int offset, int length) {
        try {
            return handle(request, data, offset, length);
        } catch (LoginFailure e) {
            return new LoginOutcome.Refusal(
                    response(request, false, false, e.status), e.status, e.reason);
        }
    }

    private LoginOutcome handle(LoginRequestPdu request, byte[] data, int offset, int length)
            throws LoginFailure {
        if (first == null) {
            if (!target.isReady()) {
                throw new LoginFailure(
                        LoginStatus.SERVICE_UNAVAILABLE,
                        "this node is isolated, or has not caught up with the cluster yet");
            }
            if (request.versionMin() > 0) {
                throw new LoginFailure(
                        LoginStatus.UNSUPPORTED_VERSION,
                        "iSCSI version " + request.versionMin() + " or above is asked for");
            }
            first = request;
            stage = request.currentStage();
        } else if (request.isid() != first.isid()
                || request.cid() != first.cid()
                || request.tsih() != first.tsih()) {
            throw initiatorError("ISID, CID or TSIH changed");
        }
        if (!isLegalStage(request)) {
            throw initiatorError("stages out of order");
        }
        stage = request.currentStage();
        if (++requests > limits.requestsMax()) {
            // also stops an endless series of empty continuations
            throw initiatorError("more than " + limits.requestsMax() + " login requests");
        }
        if (text.size() + length > limits.textBytesMax()) {
            throw initiatorError("more than " + limits.textBytesMax() + " bytes of text");
        }
        text.write(data, offset, length);
        if (request.continued()) {
            return new LoginOutcome.Reply(
                    response(request, false, false, LoginStatus.SUCCESS), Payload.EMPTY);
        }
        if (unsentFrom < unsent.length) {
            if (text.size() > 0) {
                throw initiatorError("text before ours has ended");
            }
            return reply(request);
        }
        return onText(request);
    }

    private boolean isLegalStage(LoginRequestPdu request) {
        int current = request.currentStage();
        int next = request.nextStage();
        boolean known =
                current == LoginRequestPdu.SECURITY || current == LoginRequestPdu.OPERATIONAL;
        if (!known || current < stage || (request.transit() && request.continued())) {
            return false;
        }
        boolean allowed =
                next == LoginRequestPdu.OPERATIONAL || next == LoginRequestPdu.FULL_FEATURE;
        return !request.transit() || (next > current && allowed);
    }

    private LoginOutcome onText(LoginRequestPdu request) throws LoginFailure {
        SequencedMap<String, String> offered;
        try {
            offered = TextKeys.parse(text.toByteArray(), text.size());
        } catch (WireFormatException e) {
            throw initiatorError(String.valueOf(e.getMessage()));
        }
        text.reset();
        SequencedMap<String, String> answers = new LinkedHashMap<>();
        if (identity == null) {
            identify(request, offered, answers);
        } else {
            compareIdentity(offered, identity);
        }
        offered.remove("InitiatorAlias");
        authentication.onKeys(request, offered, answers);
        negotiation.answer(offered, answers);
        if (request.currentStage() == LoginRequestPdu.OPERATIONAL) {
            negotiation.declare(answers);
        }
        unsent = TextKeys.format(answers);
        unsentFrom = 0;
        return reply(request);
    }

    /** Reads the identity from the first request. */
    private void identify(
            LoginRequestPdu request,
            SequencedMap<String, String> offered,
            SequencedMap<String, String> answers)
            throws LoginFailure {
        String given = offered.remove("InitiatorName");
        String targetName = offered.remove("TargetName");
        String type = offered.remove("SessionType");
        if (given == null) {
            throw new LoginFailure(LoginStatus.MISSING_PARAMETER, "InitiatorName is missing");
        }
        String initiator = InitiatorName.normalized(given);
        if (!InitiatorName.isIscsiName(initiator)) {
            throw initiatorError("InitiatorName is invalid");
        }
        boolean discovery = "Discovery".equals(type);
        if (type != null && !discovery && !type.equals("Normal")) {
            throw new LoginFailure(LoginStatus.SESSION_TYPE_NOT_SUPPORTED, "unknown SessionType");
        }
        if (!discovery) {
            if (targetName == null) {
                throw new LoginFailure(LoginStatus.MISSING_PARAMETER, "TargetName is missing");
            }
            if (!targetName.equalsIgnoreCase(target.name())) {
                throw new LoginFailure(
                        LoginStatus.NOT_FOUND, initiator + " asks for another target");
            }
            answers.put("TargetPortalGroupTag", Integer.toString(target.portalGroupTag()));
        }
        if (discovery && request.tsih() != 0) {
            throw new LoginFailure(
                    LoginStatus.CANNOT_INCLUDE_IN_SESSION,
                    "a discovery session has one connection");
        }
        Optional<ChapSecrets> chap = target.chap(initiator);
        if (chap.filter(ChapSecrets.UNREADABLE::equals).isPresent()) {
            throw new LoginFailure(
                    LoginStatus.SERVICE_UNAVAILABLE,
                    initiator
                            + " has secrets that this node has no cluster key for; 'ashlar status'"
                            + " names the key");
        }
        if (chap.filter(ChapSecrets.MISSING::equals).isPresent()) {
            throw new LoginFailure(
                    LoginStatus.AUTHENTICATION_FAILURE,
                    initiator
                            + " has NVMe keys and no CHAP secret; set one with 'ashlar host chap'");
        }
        authentication.begin(initiator, chap);
        negotiation.begin(discovery, request.tsih() != 0);
        identity =
                new LoginIdentity(
                        initiator, request.isid(), request.tsih(), request.cid(), discovery);
    }

    /** Some initiators repeat their identity keys. The values must not change. */
    private void compareIdentity(SequencedMap<String, String> offered, LoginIdentity known)
            throws LoginFailure {
        String initiator = offered.remove("InitiatorName");
        String targetName = offered.remove("TargetName");
        String type = offered.remove("SessionType");
        boolean isSame =
                (initiator == null
                                || InitiatorName.normalized(initiator)
                                        .equals(known.initiatorName()))
                        && (targetName == null || targetName.equalsIgnoreCase(target.name()))
                        && (type == null || type.equals("Discovery") == known.discovery());
        if (!isSame) {
            throw initiatorError(
                    known.initiatorName() + " changed its name, its target or its session");
        }
    }

    /**
     * Sends the next part of the answer. Only the last part may change the stage, and only after
     * authentication.
     */
    private LoginOutcome reply(LoginRequestPdu request) {
        int bytes = Math.min(unsent.length - unsentFrom, RESPONSE_TEXT_BYTES_MAX);
        Payload part = Payload.of(unsent).slice(unsentFrom, bytes);
        unsentFrom += bytes;
        boolean more = unsentFrom < unsent.length;
        boolean transit = request.transit() && !more && authentication.isDone();
        LoginResponsePdu response = response(request, transit, more, LoginStatus.SUCCESS);
        if (!transit) {
            return new LoginOutcome.Reply(response, part);
        }
        stage = request.nextStage();
        if (stage == LoginRequestPdu.FULL_FEATURE && identity != null) {
            return new LoginOutcome.Established(identity, negotiation.result(), response, part);
        }
        return new LoginOutcome.Reply(response, part);
    }

    /**
     * An existing session's sequence numbers are not known here. An additional connection therefore
     * gets an invalid window, which initiators ignore (section 4.2.2.1).
     */
    private LoginResponsePdu response(
            LoginRequestPdu request, boolean transit, boolean more, LoginStatus status) {
        int window = request.tsih() == 0 ? commandWindow : NO_WINDOW;
        return new LoginResponsePdu(
                transit,
                more,
                request.currentStage(),
                transit ? request.nextStage() : 0,
                request.isid(),
                request.tsih(),
                request.initiatorTaskTag(),
                statSn++,
                request.cmdSn(),
                request.cmdSn() + window - 1,
                status.code());
    }
}
