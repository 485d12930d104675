package io.ashlar.nvme.auth;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.ByteBufUtil;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.List;
import java.util.Vector;
import java.util.function.Function;
import org.bouncycastle.crypto.CryptoServicesRegistrar;
import org.bouncycastle.tls.AbstractTlsServer;
import org.bouncycastle.tls.AlertDescription;
import org.bouncycastle.tls.BasicTlsPSKExternal;
import org.bouncycastle.tls.CipherSuite;
import org.bouncycastle.tls.ContentType;
import org.bouncycastle.tls.PRFAlgorithm;
import org.bouncycastle.tls.ProtocolVersion;
import org.bouncycastle.tls.PskIdentity;
import org.bouncycastle.tls.TlsCredentials;
import org.bouncycastle.tls.TlsFatalAlert;
import org.bouncycastle.tls.TlsPSKExternal;
import org.bouncycastle.tls.TlsServerProtocol;
import org.bouncycastle.tls.crypto.TlsCrypto;
import org.bouncycastle.tls.crypto.impl.jcajce.JcaTlsCryptoProvider;
import org.jspecify.annotations.Nullable;

/**
 * The server's side of TLS 1.3 with an external pre-shared key, which the JDK's TLS lacks. Bytes go
 * in and out through buffers. Not thread-safe.
 */
public final class TlsSession {
    /**
     * A TLS connection begins with this byte, and an ICReq with 0. It is a compile-time constant,
     * so that a plain connection does not initialize Bouncy Castle on its event loop.
     */
    public static final byte FIRST_BYTE = ContentType.handshake;

    /** With the JDK's ciphers, which use the CPU's AES instructions. */
    private static final TlsCrypto CRYPTO =
            new JcaTlsCryptoProvider().create(CryptoServicesRegistrar.getSecureRandom());

    private static final int HELLO_BYTES_MAX = 64 * 1024;
    private static final int RECORD_HEADER_BYTES = 5;
    private static final int RECORD_LENGTH = 3;
    private static final int RECORD_DATA_BYTES_MAX = 16 * 1024;

    private final Function<String, List<TlsPsk>> candidates;
    private TlsServerProtocol protocol;

    /** The input until the first answer, kept to try the next candidate key with. */
    private @Nullable ByteArrayOutputStream hello = new ByteArrayOutputStream();

    private int attempt;
    private List<TlsPsk> offered = List.of();

    // Position in the record that is being received.
    private int headerBytes;
    private int bodyBytesLeft;
    private long records;

    /**
     * @param candidates gives the keys that a PSK identity may stand for
     */
    public TlsSession(Function<String, List<TlsPsk>> candidates) throws IOException {
        this.candidates = candidates;
        this.protocol = newProtocol();
    }

    private TlsServerProtocol newProtocol() throws IOException {
        TlsServerProtocol made =
                new TlsServerProtocol() {
                    /**
                     * Only answers the host's KeyUpdate. The library would request one every 2^20
                     * records, on which Linux 6.12 drops the connection.
                     */
                    @Override
                    protected void send13KeyUpdate(boolean updateRequested) throws IOException {
                        if (!updateRequested) {
                            super.send13KeyUpdate(false);
                        }
                    }
                };
        made.accept(new Server());
        return made;
    }

    /** The key that the host has authenticated with; only after the handshake. */
    public TlsPsk psk() {
        return offered.get(attempt);
    }

    /** Whether the host has sent close_notify, or the session has failed. */
    public boolean isClosed() {
        return protocol.isClosed();
    }

    /** Whether only a part of a record has arrived. */
    public boolean isWithinRecord() {
        return headerBytes > 0;
    }

    /** How many records have arrived completely. */
    public long records() {
        return records;
    }

    /**
     * Decrypts bytes read from the socket; the caller releases the buffer.
     *
     * @return the plaintext of the records that it completes, which the caller releases
     * @throws IOException if the session has failed; {@link #output} has the alert
     */
    public ByteBuf decrypt(ByteBuf in, ByteBufAllocator allocator) throws IOException {
        byte[] bytes = ByteBufUtil.getBytes(in);
        followRecords(bytes);
        if (hello == null) {
            protocol.offerInput(bytes);
        } else {
            offerHello(hello, bytes);
        }
        int length = protocol.getAvailableInputBytes();
        ByteBuf plain = allocator.heapBuffer(length);
        return plain.writerIndex(protocol.readInput(plain.array(), plain.arrayOffset(), length));
    }

    private void followRecords(byte[] bytes) {
        int at = 0;
        while (at < bytes.length) {
            if (headerBytes < RECORD_HEADER_BYTES) {
                if (headerBytes++ >= RECORD_LENGTH) {
                    bodyBytesLeft = bodyBytesLeft << Byte.SIZE | Byte.toUnsignedInt(bytes[at]);
                }
                at++;
            } else {
                int taken = Math.min(bodyBytesLeft, bytes.length - at);
                bodyBytesLeft -= taken;
                at += taken;
            }
            if (headerBytes == RECORD_HEADER_BYTES && bodyBytesLeft == 0) {
                headerBytes = 0;
                records++;
            }
        }
    }

    /** Only the binder of ClientHello shows which candidate the host has, so each is tried. */
    private void offerHello(ByteArrayOutputStream kept, byte[] bytes) throws IOException {
        if (kept.size() + bytes.length > HELLO_BYTES_MAX) {
            throw new IOException("no ClientHello within " + HELLO_BYTES_MAX + " bytes");
        }
        kept.writeBytes(bytes);
        byte[] input = bytes;
        while (true) {
            try {
                protocol.offerInput(input);
                break;
            } catch (TlsFatalAlert e) {
                if (e.getAlertDescription() != AlertDescription.decrypt_error
                        || offered.isEmpty()) {
                    throw e;
                }
                if (attempt + 1 == offered.size()) {
                    throw new IOException("the key of host " + psk().host() + " is wrong", e);
                }
                attempt++;
                protocol = newProtocol();
                input = kept.toByteArray();
            }
        }
        if (protocol.getAvailableOutputBytes() > 0) {
            hello = null;
        }
    }

    /**
     * Encrypts for {@link #output}; borrows the buffer. Does nothing once the session is closed.
     */
    public void encrypt(ByteBuf plain) throws IOException {
        byte[] part = new byte[Math.min(plain.readableBytes(), RECORD_DATA_BYTES_MAX)];
        while (plain.isReadable() && !protocol.isClosed()) {
            int length = Math.min(part.length, plain.readableBytes());
            plain.readBytes(part, 0, length);
            protocol.writeApplicationData(part, 0, length);
        }
    }

    /** Returns the pending output for the socket; null if there is nothing. */
    public @Nullable ByteBuf output(ByteBufAllocator allocator) {
        int length = protocol.getAvailableOutputBytes();
        if (length == 0) {
            return null;
        }
        ByteBuf out = allocator.directBuffer(length);
        return out.writerIndex(protocol.readOutput(out.nioBuffer(0, length), length));
    }

    /** Adds close_notify to the {@link #output}. */
    public void close() throws IOException {
        protocol.close();
    }

    private final class Server extends AbstractTlsServer {
        Server() {
            super(CRYPTO);
        }

        @Override
        protected ProtocolVersion[] getSupportedVersions() {
            return ProtocolVersion.TLSv13.only();
        }

        @Override
        protected int[] getSupportedCipherSuites() {
            return new int[] {
                CipherSuite.TLS_AES_128_GCM_SHA256, CipherSuite.TLS_AES_256_GCM_SHA384
            };
        }

        @Override
        @SuppressWarnings({"rawtypes", "JdkObsolete"}) // the library's signature
        public @Nullable TlsPSKExternal getExternalPSK(Vector identities) {
            for (Object each : identities) {
                byte[] identity = ((PskIdentity) each).getIdentity();
                List<TlsPsk> found = candidates.apply(new String(identity, UTF_8));
                if (attempt < found.size()) {
                    offered = found;
                    return new BasicTlsPSKExternal(
                            identity,
                            CRYPTO.createSecret(psk().key().reveal()),
                            psk().usesSha384()
                                    ? PRFAlgorithm.tls13_hkdf_sha384
                                    : PRFAlgorithm.tls13_hkdf_sha256);
                }
            }
            offered = List.of();
            return null;
        }

        /** The suite must have the hash of the key. */
        @Override
        public int getSelectedCipherSuite() throws IOException {
            if (offered.isEmpty()) {
                throw unknownIdentity();
            }
            cipherSuites =
                    new int[] {
                        psk().usesSha384()
                                ? CipherSuite.TLS_AES_256_GCM_SHA384
                                : CipherSuite.TLS_AES_128_GCM_SHA256
                    };
            return super.getSelectedCipherSuite();
        }

        /** Called only for a handshake without a pre-shared key. */
        @Override
        public TlsCredentials getCredentials() throws IOException {
            throw unknownIdentity();
        }

        private TlsFatalAlert unknownIdentity() {
            return new TlsFatalAlert(
                    AlertDescription.unknown_psk_identity,
                    "no host has a key for its PSK identity; check the NQNs, and the key of 'ashlar host tls'");
        }
    }
}
