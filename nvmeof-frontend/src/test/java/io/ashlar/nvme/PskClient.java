package io.ashlar.nvme;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.ashlar.common.crypt.NvmeKey;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.security.SecureRandom;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.Vector;
import org.bouncycastle.crypto.Digest;
import org.bouncycastle.crypto.digests.SHA256Digest;
import org.bouncycastle.crypto.digests.SHA384Digest;
import org.bouncycastle.crypto.generators.HKDFBytesGenerator;
import org.bouncycastle.crypto.macs.HMac;
import org.bouncycastle.crypto.params.HKDFParameters;
import org.bouncycastle.crypto.params.KeyParameter;
import org.bouncycastle.tls.AbstractTlsClient;
import org.bouncycastle.tls.BasicTlsPSKExternal;
import org.bouncycastle.tls.CipherSuite;
import org.bouncycastle.tls.PRFAlgorithm;
import org.bouncycastle.tls.ProtocolVersion;
import org.bouncycastle.tls.TlsAuthentication;
import org.bouncycastle.tls.TlsPSKExternal;
import org.bouncycastle.tls.crypto.impl.jcajce.JcaTlsCryptoProvider;

/** A TLS 1.3 client that derives its identity and key as a host does. */
final class PskClient extends AbstractTlsClient {
    private final boolean isOldLibnvme;
    private final int bytes;
    private final String identity;
    private final byte[] key;

    /**
     * @param version of the PSK identity
     * @param isOldLibnvme whether it derives as libnvme before 1.16 does
     */
    PskClient(
            NvmeKey configured, int version, boolean isOldLibnvme, String host, String subsystem) {
        super(new JcaTlsCryptoProvider().create(new SecureRandom()));
        this.isOldLibnvme = isOldLibnvme;
        byte[] given = configured.bytes().reveal();
        bytes = given.length;
        byte[] retained = configured.hash() == 0 ? given : hkdf(given, "HostNQN", host);
        String hash = bytes == 32 ? "01" : "02";
        String names = host + " " + subsystem;
        if (version == 0) {
            identity = "NVMe0R" + hash + " " + names;
            key = hkdf(retained, "nvme-tls-psk", identity);
        } else {
            String digest = hmac(retained, names + " NVMe-over-Fabrics");
            identity = "NVMe1R" + hash + " " + names + " " + digest;
            key = hkdf(retained, "nvme-tls-psk", hash + " " + digest);
        }
    }

    private Digest digest() {
        return bytes == 32 ? new SHA256Digest() : new SHA384Digest();
    }

    private String hmac(byte[] secret, String text) {
        HMac mac = new HMac(digest());
        mac.init(new KeyParameter(secret));
        mac.update(text.getBytes(UTF_8), 0, text.length());
        byte[] out = new byte[bytes];
        mac.doFinal(out, 0);
        return Base64.getEncoder().encodeToString(out);
    }

    private byte[] hkdf(byte[] secret, String label, String context) {
        ByteBuffer info = ByteBuffer.allocate(1024);
        if (isOldLibnvme) {
            info.order(ByteOrder.LITTLE_ENDIAN).putShort((short) bytes);
            info.put(("tls13 " + label + context).getBytes(UTF_8));
        } else {
            info.putShort((short) bytes)
                    .put((byte) (6 + label.length()))
                    .put(("tls13 " + label).getBytes(UTF_8));
            info.put((byte) context.length()).put(context.getBytes(UTF_8));
        }
        HKDFBytesGenerator generator = new HKDFBytesGenerator(digest());
        generator.init(
                new HKDFParameters(secret, null, Arrays.copyOf(info.array(), info.position())));
        byte[] out = new byte[bytes];
        generator.generateBytes(out, 0, bytes);
        return out;
    }

    @Override
    protected ProtocolVersion[] getSupportedVersions() {
        return ProtocolVersion.TLSv13.only();
    }

    @Override
    protected int[] getSupportedCipherSuites() {
        return new int[] {CipherSuite.TLS_AES_256_GCM_SHA384, CipherSuite.TLS_AES_128_GCM_SHA256};
    }

    @Override
    @SuppressWarnings("JdkObsolete") // the library's signature
    public Vector<TlsPSKExternal> getExternalPSKs() {
        int prf = bytes == 32 ? PRFAlgorithm.tls13_hkdf_sha256 : PRFAlgorithm.tls13_hkdf_sha384;
        return new Vector<>(
                List.of(
                        new BasicTlsPSKExternal(
                                identity.getBytes(UTF_8), getCrypto().createSecret(key), prf)));
    }

    @Override
    public TlsAuthentication getAuthentication() {
        throw new AssertionError("the server has sent a certificate");
    }
}
