package io.ashlar.nvme;

import static io.ashlar.nvme.ConnectedHost.NONE;
import static io.ashlar.nvme.ConnectedHost.filled;
import static io.ashlar.nvme.ConnectedHost.le;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.common.crypt.NvmeKey;
import java.io.IOException;
import java.math.BigInteger;
import java.nio.ByteBuffer;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;
import org.bouncycastle.crypto.agreement.DHStandardGroups;
import org.bouncycastle.crypto.params.DHParameters;
import org.bouncycastle.util.BigIntegers;

/** A host's side of DH-HMAC-CHAP on one queue, message by message. */
final class DhChapHost {
    private static final short TRANSACTION = 0x1234;
    private static final int SEQUENCE = 0x0102_0304;
    private static final List<DHParameters> GROUPS =
            List.of(
                    DHStandardGroups.rfc7919_ffdhe2048,
                    DHStandardGroups.rfc7919_ffdhe3072,
                    DHStandardGroups.rfc7919_ffdhe4096,
                    DHStandardGroups.rfc7919_ffdhe6144,
                    DHStandardGroups.rfc7919_ffdhe8192);

    private final HostQueue queue;
    private final Random random = new Random(3);
    private int hash;
    private byte[] sessionKey;
    private byte[] ownChallenge;

    DhChapHost(HostQueue queue) {
        this.queue = queue;
    }

    /** The whole transaction as Linux does it; mutual unless {@code controllerKey} is null. */
    void authenticate(NvmeKey key, NvmeKey controllerKey) throws Exception {
        ByteBuffer challenge =
                exchange(negotiate(new byte[] {1, 2, 3}, new byte[] {0, 1, 2, 3, 4, 5}));
        finish(exchange(reply(challenge, key, controllerKey != null)), controllerKey);
    }

    static ByteBuffer message(int type, int id, int bytes) {
        return le(new byte[bytes]).put(0, (byte) type).put(1, (byte) id).putShort(4, TRANSACTION);
    }

    static ByteBuffer negotiate(byte[] hashes, byte[] groups) {
        ByteBuffer message = message(0, 0, 72).put(7, (byte) 1).put(8, (byte) 1);
        message.put(10, (byte) hashes.length).put(11, (byte) groups.length);
        return message.put(12, hashes).put(42, groups);
    }

    static ByteBuffer command(int type, int bytes) {
        return HostQueue.entry(0x7F, type).putInt(40, 0xE901_0100).putInt(44, bytes);
    }

    int send(ByteBuffer message) throws IOException {
        return queue.command(command(5, message.capacity()), message.array(), 0).status();
    }

    /** Sends a message and returns the controller's answer. */
    ByteBuffer exchange(ByteBuffer message) throws IOException {
        assertThat(send(message)).isZero();
        HostQueue.Completion answer = queue.command(command(6, 4096), NONE, 4096);
        assertThat(answer.status()).isZero();
        assertThat(answer.data()).hasSize(4096);
        assertThat(le(answer.data()).getShort(4)).isEqualTo(TRANSACTION);
        return le(answer.data());
    }

    ByteBuffer reply(ByteBuffer challenge, NvmeKey key, boolean isMutual)
            throws GeneralSecurityException {
        assertThat(challenge.array()).startsWith(1, 1);
        int length = challenge.get(6);
        hash = challenge.get(8);
        byte[] value = NONE;
        sessionKey = null;
        if (challenge.get(9) != 0) {
            DHParameters group = GROUPS.get(challenge.get(9) - 1);
            int bytes = group.getP().bitLength() / 8;
            assertThat(challenge.getShort(10)).isEqualTo((short) bytes);
            BigInteger exponent = new BigInteger(256, random);
            BigInteger theirs = new BigInteger(1, challenge.array(), 16 + length, bytes);
            value =
                    BigIntegers.asUnsignedByteArray(
                            bytes, group.getG().modPow(exponent, group.getP()));
            byte[] shared =
                    BigIntegers.asUnsignedByteArray(bytes, theirs.modPow(exponent, group.getP()));
            sessionKey = MessageDigest.getInstance("SHA-" + bits(hash)).digest(shared);
        }
        ownChallenge = filled(length, 0x5C);
        byte[] asked = Arrays.copyOfRange(challenge.array(), 16, 16 + length);
        ByteBuffer reply = message(1, 2, 16 + 2 * length + value.length);
        reply.put(6, (byte) length).put(8, (byte) (isMutual ? 1 : 0));
        reply.putShort(10, (short) value.length).putInt(12, SEQUENCE);
        reply.put(
                16,
                response(
                        key,
                        asked,
                        challenge.getInt(12),
                        "HostHost",
                        HostQueue.HOST,
                        MemoryTarget.SUBSYSTEM));
        return reply.put(16 + length, ownChallenge).put(16 + 2 * length, value);
    }

    /** Checks Success1, and confirms it if the controller was to authenticate. */
    void finish(ByteBuffer success, NvmeKey controllerKey) throws Exception {
        assertThat(success.array()).startsWith(1, 3);
        assertThat(success.get(8)).isEqualTo((byte) (controllerKey == null ? 0 : 1));
        if (controllerKey != null) {
            assertThat(Arrays.copyOfRange(success.array(), 16, 16 + success.get(6)))
                    .isEqualTo(
                            response(
                                    controllerKey,
                                    ownChallenge,
                                    SEQUENCE,
                                    "Controller",
                                    MemoryTarget.SUBSYSTEM,
                                    HostQueue.HOST));
            assertThat(send(message(1, 4, 16))).isZero();
        }
    }

    private byte[] response(
            NvmeKey key, byte[] challenge, int sequence, String role, String own, String other)
            throws GeneralSecurityException {
        byte[] secret = key.bytes().reveal();
        if (key.hash() != 0) {
            secret = hmac(key.hash(), secret, (own + "NVMe-over-Fabrics").getBytes(UTF_8));
        }
        ByteBuffer text = le(new byte[1024]);
        text.put(sessionKey == null ? challenge : hmac(hash, sessionKey, challenge));
        text.putInt(sequence).putShort(TRANSACTION).put((byte) 0).put(role.getBytes(UTF_8));
        text.put(own.getBytes(UTF_8)).put((byte) 0).put(other.getBytes(UTF_8));
        return hmac(hash, secret, Arrays.copyOf(text.array(), text.position()));
    }

    private static int bits(int hash) {
        return 128 + 128 * hash;
    }

    private static byte[] hmac(int hash, byte[] key, byte[] data) throws GeneralSecurityException {
        Mac mac = Mac.getInstance("HmacSHA" + bits(hash));
        mac.init(new SecretKeySpec(key, mac.getAlgorithm()));
        return mac.doFinal(data);
    }
}
