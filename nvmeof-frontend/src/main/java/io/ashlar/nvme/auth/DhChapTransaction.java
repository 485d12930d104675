package io.ashlar.nvme.auth;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.ashlar.common.crypt.Nonces;
import io.ashlar.common.crypt.NvmeKey;
import io.ashlar.common.crypt.NvmeKeys;
import java.math.BigInteger;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.security.MessageDigest;
import java.util.Arrays;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The controller's side of one DH-HMAC-CHAP transaction, base specification section 8.13.5. Not
 * thread-safe.
 *
 * <pre>
 *   host         Negotiate           Reply            Success2, if mutual
 *   controller             Challenge       Success1
 * </pre>
 *
 * A wrong message is answered with Failure1; the host aborts with Failure2.
 */
public final class DhChapTransaction {
    /** Type, identifier and transaction, which every message begins with, and two more bytes. */
    public static final int MESSAGE_BYTES_MIN = 8;

    // Type and identifier of messages, as one big-endian number.
    private static final int NEGOTIATE = 0x0000;
    private static final int FAILURE2 = 0x00F0;
    private static final int FAILURE1 = 0x00F1;
    private static final int CHALLENGE = 0x0101;
    private static final int REPLY = 0x0102;
    private static final int SUCCESS1 = 0x0103;
    private static final int SUCCESS2 = 0x0104;

    // Offsets in messages.
    private static final int T_ID = 4;
    private static final int SC_C = 6;
    private static final int NAPD = 7;
    private static final int HL = 6;
    private static final int HASH_ID = 8;
    private static final int DH_GROUP_ID = 9;
    private static final int VALID = 8;
    private static final int DHVLEN = 10;
    private static final int SEQNUM = 12;
    private static final int VALUES = 16;
    private static final int RCODE = 6;
    private static final int RCODEEX = 7;

    // A protocol descriptor of Negotiate.
    private static final int DESCRIPTOR_BYTES = 64;
    private static final int DH_HMAC_CHAP = 1;
    private static final int HALEN = 2;
    private static final int DHLEN = 3;
    private static final int HASH_IDS = 4;
    private static final int GROUP_IDS = 34;
    private static final int IDS_MAX = 30;

    // Explanations of a failure.
    private static final int FAILED = 1;
    private static final int PROTOCOL_NOT_USABLE = 2;
    private static final int CONCATENATION_MISMATCH = 3;
    private static final int HASH_NOT_USABLE = 4;
    private static final int GROUP_NOT_USABLE = 5;
    private static final int INCORRECT_PAYLOAD = 6;
    private static final int INCORRECT_MESSAGE = 7;

    private static final byte[] NONE = {};

    /** The next expected message, or the outcome. */
    public enum State {
        NEGOTIATE,
        CHALLENGE,
        REPLY,
        SUCCESS1,
        SUCCESS2,
        FAILURE1,
        SUCCEEDED,
        FAILED
    }

    private final NvmeKeys keys;
    private final String host;
    private final String subsystem;
    private final Nonces nonces;
    private State state = State.NEGOTIATE;
    private short transactionId;
    private Hash hash = Hash.SHA_256;
    private @Nullable DhGroup group;
    private BigInteger exponent = BigInteger.ZERO;
    private byte[] challenge = NONE;
    private int sequence;
    private boolean isMutual;
    private byte[] outgoing = NONE;
    private String problem = "";

    /**
     * @param host NQN of the host, as in its Connect
     * @param subsystem NQN of the subsystem, as in that Connect
     */
    public DhChapTransaction(NvmeKeys keys, String host, String subsystem, Nonces nonces) {
        this.keys = keys;
        this.host = host;
        this.subsystem = subsystem;
        this.nonces = nonces;
    }

    /** Whether a message starts a transaction. */
    public static boolean isNegotiate(byte[] message) {
        return kind(message) == NEGOTIATE;
    }

    private static int kind(byte[] message) {
        return Short.toUnsignedInt(ByteBuffer.wrap(message).getShort(0));
    }

    public State state() {
        return state;
    }

    /** Why it has failed, for the log. */
    public String problem() {
        return problem;
    }

    /** Handles a message from the host, of at least {@link #MESSAGE_BYTES_MIN}. */
    public void accept(byte[] message) {
        ByteBuffer in = ByteBuffer.wrap(message).order(ByteOrder.LITTLE_ENDIAN);
        int kind = kind(message);
        if (state == State.NEGOTIATE) {
            transactionId = in.getShort(T_ID);
        }
        if (state == State.FAILURE1) {
            state = State.FAILED;
        } else if (kind == FAILURE2) {
            state = State.FAILED;
            problem =
                    "the host reports failure "
                            + Byte.toUnsignedInt(in.get(RCODEEX))
                            + "; check its controller key";
        } else if (in.getShort(T_ID) != transactionId) {
            fail(INCORRECT_PAYLOAD, "a message of another transaction");
        } else if (state == State.NEGOTIATE && kind == NEGOTIATE) {
            onNegotiate(in);
        } else if (state == State.REPLY && kind == REPLY) {
            onReply(in);
        } else if (state == State.SUCCESS2 && kind == SUCCESS2) {
            state = State.SUCCEEDED;
        } else {
            fail(INCORRECT_MESSAGE, "message " + Integer.toHexString(kind) + " is out of order");
        }
    }

    /** The controller's next message. */
    public byte[] next() {
        if (state != State.CHALLENGE && state != State.SUCCESS1 && state != State.FAILURE1) {
            fail(INCORRECT_MESSAGE, "Authentication Receive is out of order");
        }
        state =
                switch (state) {
                    case CHALLENGE -> State.REPLY;
                    case SUCCESS1 -> isMutual ? State.SUCCESS2 : State.SUCCEEDED;
                    default -> State.FAILED;
                };
        return outgoing;
    }

    private void onNegotiate(ByteBuffer in) {
        int end = MESSAGE_BYTES_MIN + Byte.toUnsignedInt(in.get(NAPD)) * DESCRIPTOR_BYTES;
        if (end == MESSAGE_BYTES_MIN || end > in.limit()) {
            fail(INCORRECT_PAYLOAD, "Negotiate lacks its protocol descriptors");
            return;
        }
        if (in.get(SC_C) != 0) {
            fail(CONCATENATION_MISMATCH, "secure channel concatenation is not supported");
            return;
        }
        if (keys.host().isEmpty()) {
            fail(PROTOCOL_NOT_USABLE, "the host has no key; set one with 'ashlar host dhchap'");
            return;
        }
        for (int at = MESSAGE_BYTES_MIN; at < end; at += DESCRIPTOR_BYTES) {
            if (in.get(at) == DH_HMAC_CHAP) {
                choose(in.slice(at, DESCRIPTOR_BYTES), keys.host().get());
                return;
            }
        }
        fail(PROTOCOL_NOT_USABLE, "the host does not offer DH-HMAC-CHAP");
    }

    /** Prefers the hash of the key, and any group to none. */
    private void choose(ByteBuffer descriptor, NvmeKey key) {
        int hashes = Byte.toUnsignedInt(descriptor.get(HALEN));
        int groups = Byte.toUnsignedInt(descriptor.get(DHLEN));
        if (hashes > IDS_MAX || groups > IDS_MAX) {
            fail(INCORRECT_PAYLOAD, "Negotiate has lists of more than " + IDS_MAX + " entries");
            return;
        }
        ByteBuffer hashIds = descriptor.slice(HASH_IDS, hashes);
        ByteBuffer groupIds = descriptor.slice(GROUP_IDS, groups);
        Hash chosen =
                Stream.concat(Stream.of(Hash.of(Math.max(1, key.hash()))), Stream.of(Hash.values()))
                        .filter(each -> contains(hashIds, each.id()))
                        .findFirst()
                        .orElse(null);
        group =
                Stream.of(DhGroup.values())
                        .filter(each -> contains(groupIds, each.id()))
                        .findFirst()
                        .orElse(null);
        if (chosen == null) {
            fail(HASH_NOT_USABLE, "the host offers no known hash function");
        } else if (group == null && !contains(groupIds, DhGroup.NULL_ID)) {
            fail(GROUP_NOT_USABLE, "the host offers no known Diffie-Hellman group");
        } else {
            hash = chosen;
            prepareChallenge();
        }
    }

    private static boolean contains(ByteBuffer ids, int id) {
        for (int i = 0; i < ids.limit(); i++) {
            if (ids.get(i) == id) {
                return true;
            }
        }
        return false;
    }

    private void prepareChallenge() {
        challenge = nonces.next(hash.bytes());
        // never 0, which is reserved
        sequence = ByteBuffer.wrap(nonces.next(Integer.BYTES)).getInt() | 1;
        exponent = DhGroup.newExponent(nonces);
        byte[] publicValue = group == null ? NONE : group.publicValue(exponent);
        outgoing =
                message(CHALLENGE, VALUES + challenge.length + publicValue.length)
                        .put(HL, (byte) hash.bytes())
                        .put(HASH_ID, (byte) hash.id())
                        .put(DH_GROUP_ID, (byte) (group == null ? DhGroup.NULL_ID : group.id()))
                        .putShort(DHVLEN, (short) publicValue.length)
                        .putInt(SEQNUM, sequence)
                        .put(VALUES, challenge)
                        .put(VALUES + challenge.length, publicValue)
                        .array();
        state = State.CHALLENGE;
    }

    private void onReply(ByteBuffer in) {
        int length = hash.bytes();
        int publicBytes = group == null ? 0 : group.bytes();
        if (in.limit() < VALUES + 2 * length + publicBytes
                || in.get(HL) != length
                || in.getShort(DHVLEN) != publicBytes
                || Byte.toUnsignedInt(in.get(VALID)) > 1) {
            fail(INCORRECT_PAYLOAD, "the lengths or flags of Reply are wrong");
            return;
        }
        byte[] response = part(in, VALUES, length);
        byte[] hostChallenge = part(in, VALUES + length, length);
        byte[] publicValue = part(in, VALUES + 2 * length, publicBytes);
        if (group != null && !group.isValid(publicValue)) {
            fail(INCORRECT_PAYLOAD, "the host's Diffie-Hellman value is out of range");
            return;
        }
        byte[] sessionKey =
                group == null ? NONE : hash.digest(group.sharedSecret(exponent, publicValue));
        byte[] expected =
                response(
                        keys.host().orElseThrow(),
                        augmented(challenge, sessionKey),
                        sequence,
                        "HostHost",
                        host,
                        subsystem);
        isMutual = in.get(VALID) == 1;
        if (!MessageDigest.isEqual(expected, response)) {
            fail(FAILED, "the host's key is wrong");
        } else if (!isMutual) {
            prepareSuccess(NONE);
        } else if (keys.controller().isEmpty()) {
            fail(
                    FAILED,
                    "the host asks for mutual authentication; set a controller key with 'ashlar host dhchap'");
        } else if (Arrays.equals(hostChallenge, challenge)) {
            fail(FAILED, "the host repeats the controller's challenge");
        } else {
            prepareSuccess(
                    response(
                            keys.controller().get(),
                            augmented(hostChallenge, sessionKey),
                            in.getInt(SEQNUM),
                            "Controller",
                            subsystem,
                            host));
        }
    }

    private static byte[] part(ByteBuffer in, int at, int length) {
        return Arrays.copyOfRange(in.array(), at, at + length);
    }

    private byte[] augmented(byte[] plain, byte[] sessionKey) {
        return group == null ? plain : hash.hmac(sessionKey, plain);
    }

    /** What {@code prover} answers to a challenge of {@code verifier}; both are NQNs. */
    private byte[] response(
            NvmeKey key, byte[] asked, int number, String role, String prover, String verifier) {
        byte[] secret = key.bytes().reveal();
        if (key.hash() != 0) {
            secret =
                    Hash.of(key.hash())
                            .hmac(secret, (prover + "NVMe-over-Fabrics").getBytes(UTF_8));
        }
        // the last byte is SC_C, which is 0
        ByteBuffer numbers =
                ByteBuffer.allocate(Integer.BYTES + Short.BYTES + 1).order(ByteOrder.LITTLE_ENDIAN);
        numbers.putInt(number).putShort(transactionId);
        return hash.hmac(
                secret, asked, numbers.array(), (role + prover + '\0' + verifier).getBytes(UTF_8));
    }

    private void prepareSuccess(byte[] response) {
        outgoing =
                message(SUCCESS1, VALUES + response.length)
                        .put(HL, (byte) hash.bytes())
                        .put(VALID, (byte) (isMutual ? 1 : 0))
                        .put(VALUES, response)
                        .array();
        state = State.SUCCESS1;
    }

    private void fail(int explanation, String reason) {
        outgoing =
                message(FAILURE1, MESSAGE_BYTES_MIN)
                        .put(RCODE, (byte) FAILED)
                        .put(RCODEEX, (byte) explanation)
                        .array();
        problem = reason;
        state = State.FAILURE1;
    }

    private ByteBuffer message(int kind, int bytes) {
        return ByteBuffer.allocate(bytes)
                .putShort(0, (short) kind)
                .order(ByteOrder.LITTLE_ENDIAN)
                .putShort(T_ID, transactionId);
    }
}
