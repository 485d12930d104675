package io.ashlar.security;

import io.ashlar.common.NodeId;
import java.io.IOException;
import java.math.BigInteger;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.cert.CertificateParsingException;
import java.security.cert.X509Certificate;
import java.security.spec.ECGenParameterSpec;
import java.time.Duration;
import java.time.Instant;
import java.util.Collection;
import java.util.Date;
import java.util.List;
import java.util.UUID;
import javax.security.auth.x500.X500Principal;
import org.bouncycastle.asn1.x509.BasicConstraints;
import org.bouncycastle.asn1.x509.ExtendedKeyUsage;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.asn1.x509.GeneralName;
import org.bouncycastle.asn1.x509.GeneralNames;
import org.bouncycastle.asn1.x509.KeyPurposeId;
import org.bouncycastle.asn1.x509.KeyUsage;
import org.bouncycastle.cert.X509v3CertificateBuilder;
import org.bouncycastle.cert.jcajce.JcaX509CertificateConverter;
import org.bouncycastle.cert.jcajce.JcaX509ExtensionUtils;
import org.bouncycastle.cert.jcajce.JcaX509v3CertificateBuilder;
import org.bouncycastle.operator.OperatorCreationException;
import org.bouncycastle.operator.jcajce.JcaContentSignerBuilder;
import org.bouncycastle.util.IPAddress;

/** A cluster's CA: a self-signed ECDSA P-256 certificate that signs the nodes' certificates. */
public record CertificateAuthority(X509Certificate certificate, PrivateKey key) {
    /** Certificates are valid from before they are issued, for peers whose clocks are behind. */
    static final Duration CLOCK_SKEW_MAX = Duration.ofDays(1);

    /** Longer than any cluster, so that clients never need a new CA because of a date. */
    private static final Duration LIFETIME = Duration.ofDays(100 * 365);

    private static final int SERIAL_BYTES = 16;

    /**
     * What a node certificate states.
     *
     * @param names IP addresses and DNS names of the node's API, for clients that check them
     */
    public record Subject(UUID cluster, NodeId node, PublicKey key, List<String> names) {
        public Subject {
            names = List.copyOf(names);
        }
    }

    public static CertificateAuthority create(UUID cluster, Instant now) {
        KeyPair keys = newKeyPair();
        var name = new X500Principal("CN=Ashlar CA,O=" + cluster);
        try {
            X509v3CertificateBuilder builder =
                    builder(name, name, keys.getPublic(), now, LIFETIME)
                            .addExtension(Extension.basicConstraints, true, new BasicConstraints(0))
                            .addExtension(
                                    Extension.keyUsage, true, new KeyUsage(KeyUsage.keyCertSign));
            return new CertificateAuthority(sign(builder, keys.getPrivate()), keys.getPrivate());
        } catch (IOException | GeneralSecurityException e) {
            throw new IllegalStateException(e);
        }
    }

    public static KeyPair newKeyPair() {
        try {
            KeyPairGenerator generator = KeyPairGenerator.getInstance("EC");
            generator.initialize(new ECGenParameterSpec("secp256r1"));
            return generator.generateKeyPair();
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException(e); // every JDK has P-256
        }
    }

    /** A certificate for both ends of a connection. */
    public X509Certificate issue(Subject subject, Instant now, Duration lifetime) {
        KeyPurposeId[] purposes = {KeyPurposeId.id_kp_serverAuth, KeyPurposeId.id_kp_clientAuth};
        GeneralName[] names =
                subject.names.stream().map(CertificateAuthority::name).toArray(GeneralName[]::new);
        try {
            X509v3CertificateBuilder builder =
                    builder(
                            certificate.getSubjectX500Principal(),
                            NodeIdentity.subject(subject.cluster, subject.node),
                            subject.key,
                            now,
                            lifetime);
            builder.addExtension(Extension.basicConstraints, true, new BasicConstraints(false))
                    .addExtension(Extension.keyUsage, true, new KeyUsage(KeyUsage.digitalSignature))
                    .addExtension(Extension.extendedKeyUsage, false, new ExtendedKeyUsage(purposes))
                    .addExtension(Extension.subjectAlternativeName, false, new GeneralNames(names))
                    .addExtension(
                            Extension.authorityKeyIdentifier,
                            false,
                            new JcaX509ExtensionUtils()
                                    .createAuthorityKeyIdentifier(certificate.getPublicKey()));
            return sign(builder, key);
        } catch (IOException | GeneralSecurityException e) {
            throw new IllegalStateException(e);
        }
    }

    /** Whether a certificate can have this DNS name or IP address. */
    public static boolean isName(String text) {
        return (IPAddress.isValidIPv6(text) && text.matches("[0-9A-Fa-f:.]+"))
                || text.matches("[A-Za-z0-9][A-Za-z0-9.-]{0,252}");
    }

    /** The names that {@link #issue} has put into a certificate, in their order. */
    public static List<String> namesOf(X509Certificate issued) {
        try {
            Collection<List<?>> names = issued.getSubjectAlternativeNames();
            return names == null
                    ? List.of()
                    : names.stream().map(name -> String.valueOf(name.get(1))).toList();
        } catch (CertificateParsingException _) {
            return List.of();
        }
    }

    private static GeneralName name(String text) {
        return new GeneralName(
                IPAddress.isValid(text) ? GeneralName.iPAddress : GeneralName.dNSName, text);
    }

    private static X509v3CertificateBuilder builder(
            X500Principal issuer,
            X500Principal subject,
            PublicKey key,
            Instant now,
            Duration lifetime)
            throws IOException, GeneralSecurityException {
        return new JcaX509v3CertificateBuilder(
                        issuer,
                        new BigInteger(1, Secrets.randomBytes(SERIAL_BYTES)),
                        Date.from(now.minus(CLOCK_SKEW_MAX)),
                        Date.from(now.plus(lifetime)),
                        subject,
                        key)
                .addExtension(
                        Extension.subjectKeyIdentifier,
                        false,
                        new JcaX509ExtensionUtils().createSubjectKeyIdentifier(key));
    }

    private static X509Certificate sign(X509v3CertificateBuilder builder, PrivateKey key)
            throws GeneralSecurityException {
        try {
            var signer = new JcaContentSignerBuilder("SHA256withECDSA").build(key);
            return new JcaX509CertificateConverter().getCertificate(builder.build(signer));
        } catch (OperatorCreationException e) {
            throw new GeneralSecurityException(e);
        }
    }

    @Override
    public String toString() {
        return "CA " + ClusterTrust.fingerprint(certificate);
    }
}
