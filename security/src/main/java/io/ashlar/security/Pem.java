package io.ashlar.security;

import java.io.ByteArrayInputStream;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.KeyPair;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.cert.CertificateEncodingException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.security.spec.PKCS8EncodedKeySpec;
import java.security.spec.X509EncodedKeySpec;
import java.util.Base64;

/**
 * Certificates and EC keys in the text format of RFC 7468. Parsers throw {@link
 * CredentialException}.
 */
public final class Pem {
    private static final String CERTIFICATE = "CERTIFICATE";
    private static final String PRIVATE_KEY = "PRIVATE KEY";
    private static final String PUBLIC_KEY = "PUBLIC KEY";
    private static final Base64.Encoder LINES = Base64.getMimeEncoder(64, new byte[] {'\n'});

    private Pem() {}

    public static String of(X509Certificate certificate) {
        return encode(CERTIFICATE, der(certificate));
    }

    public static String of(PublicKey key) {
        return encode(PUBLIC_KEY, key.getEncoded());
    }

    public static String of(PrivateKey key) {
        return encode(PRIVATE_KEY, key.getEncoded());
    }

    /** Both keys, since the JDK cannot derive the public one. */
    static String of(KeyPair keys) {
        return of(keys.getPrivate()) + of(keys.getPublic());
    }

    public static X509Certificate certificate(String text) {
        try {
            var in = new ByteArrayInputStream(decode(CERTIFICATE, text));
            return (X509Certificate)
                    CertificateFactory.getInstance("X.509").generateCertificate(in);
        } catch (GeneralSecurityException _) {
            throw invalid(CERTIFICATE);
        }
    }

    public static PublicKey publicKey(String text) {
        try {
            var spec = new X509EncodedKeySpec(decode(PUBLIC_KEY, text));
            return KeyFactory.getInstance("EC").generatePublic(spec);
        } catch (GeneralSecurityException _) {
            throw invalid(PUBLIC_KEY);
        }
    }

    public static PrivateKey privateKey(String text) {
        try {
            var spec = new PKCS8EncodedKeySpec(decode(PRIVATE_KEY, text));
            return KeyFactory.getInstance("EC").generatePrivate(spec);
        } catch (GeneralSecurityException _) {
            throw invalid(PRIVATE_KEY);
        }
    }

    static KeyPair keyPair(String text) {
        return new KeyPair(publicKey(text), privateKey(text));
    }

    static byte[] der(X509Certificate certificate) {
        try {
            return certificate.getEncoded();
        } catch (CertificateEncodingException e) {
            throw new IllegalStateException(e); // it was parsed from these bytes
        }
    }

    private static String encode(String label, byte[] der) {
        return "-----BEGIN %s-----\n%s\n-----END %s-----\n"
                .formatted(label, LINES.encodeToString(der), label);
    }

    private static byte[] decode(String label, String text) {
        String header = "-----BEGIN " + label + "-----";
        int begin = text.indexOf(header);
        int end = text.indexOf("-----END " + label + "-----", begin + header.length());
        if (begin < 0 || end < 0) {
            throw invalid(label);
        }
        try {
            return Base64.getMimeDecoder().decode(text.substring(begin + header.length(), end));
        } catch (IllegalArgumentException _) {
            throw invalid(label);
        }
    }

    private static CredentialException invalid(String label) {
        return new CredentialException("it has no valid PEM block of the type " + label);
    }
}
