package io.ashlar.iscsi.login;

import static io.ashlar.iscsi.login.LoginFailure.initiatorError;

import io.ashlar.common.InitiatorName;
import io.ashlar.common.crypt.ChapSecrets;
import io.ashlar.common.crypt.Nonces;
import io.ashlar.common.crypt.Secret;
import io.ashlar.iscsi.pdu.LoginRequestPdu;
import io.ashlar.iscsi.pdu.LoginStatus;
import java.security.MessageDigest;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.Optional;
import java.util.SequencedMap;
import org.jspecify.annotations.Nullable;

/**
 * Negotiates the security stage of one login, RFC 7143 sections 12.1 and 12.1.3. A host that has a
 * secret must authenticate, also for discovery; other hosts need not. Each side's CHAP name is its
 * iSCSI name. A connection gets one attempt. Owned by the connection's shard.
 *
 * <pre>
 *   OPEN ──AuthMethod──► AGREED ──CHAP_A──► CHALLENGED ──CHAP_N, CHAP_R──► DONE
 *     └──────────────── no secret ──────────────────────────────────────────▲
 * </pre>
 */
final class Authentication {
    /** The challenge length. Section 12.1.3 sets no minimum; RFC 1994 requires uniqueness. */
    static final int CHALLENGE_BYTES = 32;

    private static final String PREFIX = "CHAP_";
    private static final String NAME = "CHAP_N";
    private static final String RESPONSE = "CHAP_R";
    private static final String IDENTIFIER = "CHAP_I";
    private static final String CHALLENGE = "CHAP_C";
    private static final String ALGORITHM = "CHAP_A";

    private enum State {
        OPEN,
        AGREED,
        CHALLENGED,
        DONE
    }

    private final String targetName;
    private final Nonces nonces;
    private String initiator = "";
    private @Nullable ChapSecrets secrets;
    private Chap algorithm = Chap.SHA_256;
    private byte[] challenge = new byte[0];
    private int identifier;
    private boolean begun;
    private boolean noneAgreed;
    private State state = State.OPEN;

    Authentication(String targetName, Nonces nonces) {
        this.targetName = targetName;
        this.nonces = nonces;
    }

    /**
     * Starts authenticating an initiator.
     *
     * @param chap its secrets, if it has any
     */
    void begin(String initiatorName, Optional<ChapSecrets> chap) {
        begun = true;
        initiator = initiatorName;
        secrets = chap.orElse(null);
    }

    /** Whether the login may leave the security stage. */
    boolean isDone() {
        return begun && (secrets == null || state == State.DONE);
    }

    /** Removes this stage's keys from the offered ones, and answers them. */
    void onKeys(
            LoginRequestPdu request,
            SequencedMap<String, String> offered,
            SequencedMap<String, String> answers)
            throws LoginFailure {
        boolean inStage = request.currentStage() == LoginRequestPdu.SECURITY;
        String methods = offered.remove("AuthMethod");
        SequencedMap<String, String> chap = new LinkedHashMap<>();
        for (String key : new ArrayList<>(offered.keySet())) {
            if (key.startsWith(PREFIX)) {
                chap.put(key, String.valueOf(offered.remove(key)));
            }
        }
        ChapSecrets known = secrets;
        if (known == null) {
            withoutSecret(inStage, methods, chap, answers);
        } else if (state == State.DONE) {
            checkInStep(methods == null && chap.isEmpty());
        } else if (!inStage) {
            throw failed("skipped the required authentication");
        } else if (state == State.OPEN) {
            onMethods(request.transit(), methods, chap, answers);
        } else if (state == State.AGREED) {
            checkInStep(methods == null);
            onAlgorithms(chap, answers);
        } else {
            checkInStep(methods == null);
            onResponse(known, chap, answers);
        }
    }

    private void withoutSecret(
            boolean inStage,
            @Nullable String methods,
            SequencedMap<String, String> chap,
            SequencedMap<String, String> answers)
            throws LoginFailure {
        checkInStep(chap.isEmpty());
        if (methods == null) {
            return;
        }
        if (!inStage || !Negotiation.contains(methods, "None")) {
            throw failed("requires an authentication method, but has no secret here");
        }
        checkInStep(!noneAgreed); // section 6.3: a key is negotiated once

        noneAgreed = true;
        answers.put("AuthMethod", "None");
    }

    private void onMethods(
            boolean transit,
            @Nullable String methods,
            SequencedMap<String, String> chap,
            SequencedMap<String, String> answers)
            throws LoginFailure {
        checkInStep(chap.isEmpty());
        if (methods == null) {
            // it may follow in a later request, unless the stage ends here
            if (transit) {
                throw failed("must authenticate itself, and offers no AuthMethod");
            }
            return;
        }
        if (!Negotiation.contains(methods, "CHAP")) {
            throw failed("must authenticate itself by CHAP, and does not offer it");
        }
        answers.put("AuthMethod", "CHAP");
        state = State.AGREED;
    }

    private void onAlgorithms(
            SequencedMap<String, String> chap, SequencedMap<String, String> answers)
            throws LoginFailure {
        String list = chap.remove(ALGORITHM);
        if (list == null) {
            throw missing(ALGORITHM);
        }
        checkInStep(chap.isEmpty());
        Chap chosen = Chap.firstKnown(list);
        if (chosen == null) {
            throw failed("offers no CHAP algorithm that is known here (MD5, SHA-256)");
        }
        algorithm = chosen;
        identifier = nonces.next(1)[0] & Chap.IDENTIFIER_MAX;
        challenge = nonces.next(CHALLENGE_BYTES);
        answers.put(ALGORITHM, Integer.toString(chosen.code()));
        answers.put(IDENTIFIER, Integer.toString(identifier));
        answers.put(CHALLENGE, Chap.encode(challenge));
        state = State.CHALLENGED;
    }

    private void onResponse(
            ChapSecrets known,
            SequencedMap<String, String> chap,
            SequencedMap<String, String> answers)
            throws LoginFailure {
        String name = chap.remove(NAME);
        String response = chap.remove(RESPONSE);
        String theirIdentifier = chap.remove(IDENTIFIER);
        String theirChallenge = chap.remove(CHALLENGE);
        checkInStep(chap.isEmpty());
        if (name == null || response == null) {
            throw missing(name == null ? NAME : RESPONSE);
        }
        if ((theirIdentifier == null) != (theirChallenge == null)) {
            throw missing(theirIdentifier == null ? IDENTIFIER : CHALLENGE);
        }
        byte[] given = Chap.decode(response);
        if (given == null || given.length != algorithm.responseBytes()) {
            throw initiatorError("CHAP_R of " + initiator + " is malformed");
        }
        boolean isRight =
                MessageDigest.isEqual(
                        given, algorithm.response(identifier, known.initiator(), challenge));
        if (!isRight) {
            throw failed("gave a wrong CHAP response: its secret is not the one it has here");
        }
        if (!InitiatorName.normalized(name).equals(initiator)) {
            throw failed("gave another CHAP name than its initiator name");
        }
        if (theirIdentifier != null && theirChallenge != null) {
            prove(known, theirIdentifier, theirChallenge, answers);
        }
        state = State.DONE;
    }

    /** Mutual CHAP: authenticates the target to the initiator. */
    private void prove(
            ChapSecrets known,
            String theirIdentifier,
            String theirChallenge,
            SequencedMap<String, String> answers)
            throws LoginFailure {
        int number = Negotiation.number(theirIdentifier, 0, Chap.IDENTIFIER_MAX);
        byte[] asked = Chap.decode(theirChallenge);
        if (number < 0 || asked == null) {
            throw initiatorError("CHAP_I or CHAP_C of " + initiator + " is malformed");
        }
        if (MessageDigest.isEqual(asked, challenge)) {
            // section 12.1.3: a reflected challenge would reveal the response for another login
            throw failed("sent the challenge of this target back to it");
        }
        Secret own = known.target().orElse(null);
        if (own == null) {
            throw failed("asks for mutual CHAP, for which the target has no secret");
        }
        answers.put(NAME, targetName);
        answers.put(RESPONSE, Chap.encode(algorithm.response(number, own, asked)));
    }

    private LoginFailure failed(String what) {
        return new LoginFailure(LoginStatus.AUTHENTICATION_FAILURE, initiator + " " + what);
    }

    private LoginFailure missing(String key) {
        return new LoginFailure(
                LoginStatus.MISSING_PARAMETER, key + " of " + initiator + " is missing");
    }

    private void checkInStep(boolean isInStep) throws LoginFailure {
        if (!isInStep) {
            throw initiatorError("authentication keys of " + initiator + " are out of order");
        }
    }
}
