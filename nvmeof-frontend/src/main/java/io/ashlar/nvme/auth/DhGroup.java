package io.ashlar.nvme.auth;

import io.ashlar.common.crypt.Nonces;
import java.math.BigInteger;
import org.bouncycastle.tls.crypto.DHGroup;
import org.bouncycastle.tls.crypto.DHStandardGroups;
import org.bouncycastle.util.BigIntegers;

/** The Diffie-Hellman groups of DH-HMAC-CHAP, from RFC 7919, the cheapest first. */
enum DhGroup {
    FFDHE_2048(1, DHStandardGroups.rfc7919_ffdhe2048),
    FFDHE_3072(2, DHStandardGroups.rfc7919_ffdhe3072),
    FFDHE_4096(3, DHStandardGroups.rfc7919_ffdhe4096),
    FFDHE_6144(4, DHStandardGroups.rfc7919_ffdhe6144),
    FFDHE_8192(5, DHStandardGroups.rfc7919_ffdhe8192);

    /** The identifier of an exchange without Diffie-Hellman. */
    static final int NULL_ID = 0;

    /** 400 bits, which RFC 7919 asks of the largest group. */
    private static final int EXPONENT_BYTES = 50;

    private final int id;
    private final BigInteger prime;
    private final BigInteger generator;

    DhGroup(int id, DHGroup group) {
        this.id = id;
        this.prime = group.getP();
        this.generator = group.getG();
    }

    int id() {
        return id;
    }

    /** Length of a public value. */
    int bytes() {
        return prime.bitLength() / Byte.SIZE;
    }

    static BigInteger newExponent(Nonces nonces) {
        return new BigInteger(1, nonces.next(EXPONENT_BYTES))
                .setBit(EXPONENT_BYTES * Byte.SIZE - 1);
    }

    byte[] publicValue(BigInteger exponent) {
        return BigIntegers.asUnsignedByteArray(bytes(), generator.modPow(exponent, prime));
    }

    /** Whether a peer's public value is in the range of RFC 7919 section 5.1. */
    boolean isValid(byte[] publicValue) {
        BigInteger value = new BigInteger(1, publicValue);
        return value.compareTo(BigInteger.ONE) > 0
                && value.compareTo(prime.subtract(BigInteger.ONE)) < 0;
    }

    byte[] sharedSecret(BigInteger exponent, byte[] publicValue) {
        return BigIntegers.asUnsignedByteArray(
                bytes(), new BigInteger(1, publicValue).modPow(exponent, prime));
    }
}
