package io.ashlar.nvme;

import static io.ashlar.nvme.ConnectedHost.filled;
import static io.ashlar.nvme.ConnectedHost.le;
import static io.ashlar.nvme.HostQueue.HOST;
import static io.ashlar.nvme.MemoryTarget.SUBSYSTEM;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ashlar.common.crypt.NvmeKey;
import io.ashlar.common.crypt.NvmeKeys;
import io.ashlar.common.crypt.Secret;
import io.ashlar.nvme.auth.TlsPsk;
import io.ashlar.nvme.auth.TlsSession;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import org.bouncycastle.tls.TlsClientProtocol;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Protects hosts that have a TLS key: they connect with it, and nobody connects without. */
class TlsTest {
    private static final int ANY = 0xFFFF;
    private static final int ENABLE = 0x0046_0001;
    private static final int INVALID_HOST = 0x184;
    private static final String DISCOVERY = "nqn.2014-08.org.nvmexpress.discovery";
    private static final NvmeKey KEY = key(1, 32, 7);

    private final MemoryVolumes volumes = new MemoryVolumes();
    private final int nsid = (int) volumes.add(8 << 20, 512).value();
    private final MemoryTarget target = new MemoryTarget(volumes);
    private final List<HostQueue> queues = new ArrayList<>();

    @AfterEach
    void stop() throws IOException {
        for (HostQueue queue : queues) {
            queue.close();
        }
        target.close();
    }

    private static NvmeKey key(int hash, int bytes, int value) {
        return new NvmeKey(NvmeKey.Kind.TLS, hash, Secret.of(filled(bytes, value)));
    }

    private void setKey(String host, NvmeKey key) {
        volumes.keys.put(host, new NvmeKeys(Optional.empty(), Optional.empty(), Optional.of(key)));
    }

    private static PskClient client(NvmeKey key, int version, String host) {
        return new PskClient(key, version, false, host, SUBSYSTEM);
    }

    private HostQueue open(PskClient client) throws IOException {
        queues.add(new HostQueue(target.portal(), true, true, client));
        return queues.getLast();
    }

    @ParameterizedTest
    @CsvSource({
        "1,32,0,false",
        "1,32,1,false",
        "1,32,0,true",
        "1,32,1,true",
        "2,48,0,true",
        "2,48,1,false",
        "0,32,1,true",
        "0,48,0,false"
    })
    @Tag("long")
    void dataIsWrittenAndReadWithEveryKindOfKey(
            int hash, int bytes, int version, boolean isOldLibnvme) throws IOException {
        NvmeKey key = key(hash, bytes, 3);
        setKey(HOST, key);
        HostQueue admin = open(new PskClient(key, version, isOldLibnvme, HOST, SUBSYSTEM));
        int controller = (int) admin.connect(0, ANY, SUBSYSTEM, HOST).result();
        assertThat(admin.configure(ENABLE).status()).isZero();
        byte[] data = new byte[1 << 20];
        // Two queues: one of them has to move to the controller's event loop.
        for (int queueId = 1; queueId <= 2; queueId++) {
            HostQueue io = open(new PskClient(key, version, isOldLibnvme, HOST, SUBSYSTEM));
            assertThat(io.connect(queueId, controller, SUBSYSTEM, HOST).status()).isZero();
            new Random(queueId).nextBytes(data);
            assertThat(io.write(nsid, 8, 2048, data).status()).isZero();
            assertThat(io.read(nsid, 8, 2048, data.length).data()).isEqualTo(data);
        }
    }

    /** The key is the example of the transport specification; libnvme computes these digests. */
    @ParameterizedTest
    @CsvSource({
        "iSbjiStwJ/1TrTvDlt2fjFmzvsytOJelidNnA+X5lEU=, 1",
        "66GuqV08TsAGII39teWUfwQwizjv06Jy8jOcX3NAAzM=, 2"
    })
    void identitiesOfOldAndNewLibnvmeAreRecognized(String digest, int keys) {
        NvmeKey key =
                NvmeKey.parse(
                        NvmeKey.Kind.TLS,
                        "NVMeTLSkey-1:01:VRLbtnN9AQb2WXW3c9+wEf/DRLz0QuLdbYvEhwtdWwNf9LrZ:");
        String identity = "NVMe1R01 nqn.psk-test-host nqn.psk-test-subsys " + digest;
        assertThat(TlsPsk.candidates(identity, _ -> Optional.of(key))).hasSize(keys);
        assertThat(TlsPsk.candidates(identity, _ -> Optional.of(KEY))).isEmpty();
    }

    /** libnvme 1.8, which Ubuntu 24.04 has, derives these from the key 00 01 02 and so on. */
    @ParameterizedTest
    @CsvSource({
        "1, k5ZgPGfbs1m2X/F9OZwA/Jk7c1i0nWi1KGufVbC7Myg=, 79a95f59abeac9a263b6e5b652db8fa2c65cfe485f1fac5e4233c442bb758383",
        "2, EgNLcMQILrXuk0FKwWRZ1TxGLnbi0vUTIS5iNdWRY6tTdUl685fhhfIKtdCqr0On, 57db92664416bd6dd836eca787030fbe8202264007bb327655ce1bd2abab9f34efe06b281e5e8838d5cd6118f813e4bc"
    })
    void theKeysOfLibnvme18AreCandidates(int hash, String digest, String expected) {
        byte[] bytes = new byte[expected.length() / 2];
        for (int i = 0; i < bytes.length; i++) {
            bytes[i] = (byte) i;
        }
        var key = new NvmeKey(NvmeKey.Kind.TLS, hash, Secret.of(bytes));
        String identity =
                "NVMe1R0%d nqn.2001-04.org.example:host nqn.2001-04.org.example:subsystem %s"
                        .formatted(hash, digest);
        assertThat(TlsPsk.candidates(identity, _ -> Optional.of(key)))
                .extracting(each -> HexFormat.of().formatHex(each.key().reveal()))
                .contains(expected);
    }

    @Test
    void aWrongKeyOrAnUnknownHostFailsTheHandshake() {
        setKey(HOST, KEY);
        assertThatThrownBy(() -> open(client(key(1, 32, 8), 0, HOST)))
                .hasMessageContaining("decrypt_error");
        assertThatThrownBy(() -> open(client(key(1, 32, 8), 1, HOST)))
                .hasMessageContaining("unknown_psk_identity");
        assertThatThrownBy(() -> open(client(KEY, 0, HOST + "0")))
                .hasMessageContaining("unknown_psk_identity");
    }

    @Test
    void noQueueOfAHostWithAKeyConnectsWithoutTls() throws IOException {
        setKey(HOST, KEY);
        assertThat(open(null).connect(0, ANY, SUBSYSTEM, HOST).code()).isEqualTo(INVALID_HOST);
        HostQueue admin = open(client(KEY, 1, HOST));
        int controller = (int) admin.connect(0, ANY, SUBSYSTEM, HOST).result();
        assertThat(admin.configure(ENABLE).status()).isZero();
        assertThat(open(null).connect(1, controller, SUBSYSTEM, HOST).code())
                .isEqualTo(INVALID_HOST);
    }

    @Test
    void connectMustMatchTheIdentityAndTheCurrentKey() throws IOException {
        setKey(HOST, KEY);
        setKey(HOST + "0", KEY);
        HostQueue queue = open(client(KEY, 1, HOST));
        assertThat(queue.connect(0, ANY, SUBSYSTEM, HOST + "0").code()).isEqualTo(INVALID_HOST);
        assertThat(queue.connect(0, ANY, SUBSYSTEM, HOST + "1").code()).isEqualTo(INVALID_HOST);
        assertThat(queue.connect(0, ANY, DISCOVERY, HOST).code()).isEqualTo(INVALID_HOST);
        setKey(HOST, key(1, 32, 8));
        assertThat(queue.connect(0, ANY, SUBSYSTEM, HOST).code()).isEqualTo(INVALID_HOST);
        assertThat(volumes.associated).isEmpty();
    }

    @Test
    void aHostWithBothKeysAuthenticatesWithinTls() throws Exception {
        NvmeKey dhchap = new NvmeKey(NvmeKey.Kind.DHCHAP, 0, Secret.of(filled(32, 1)));
        volumes.keys.put(
                HOST, new NvmeKeys(Optional.of(dhchap), Optional.empty(), Optional.of(KEY)));
        HostQueue admin = open(client(KEY, 1, HOST));
        assertThat(admin.connect(0, ANY, SUBSYSTEM, HOST).status()).isZero();
        assertThat(admin.configure(ENABLE).code()).isEqualTo(0x191);
        new DhChapHost(admin).authenticate(dhchap, null);
        assertThat(admin.configure(ENABLE).status()).isZero();
    }

    @Test
    void discoveryWorksWithOrWithoutTlsAndTellsTheHostToUseIt() throws IOException {
        setKey(HOST, KEY);
        for (HostQueue queue :
                List.of(open(null), open(new PskClient(KEY, 1, false, HOST, DISCOVERY)))) {
            assertThat(queue.connect(0, ANY, DISCOVERY, HOST).status()).isZero();
            assertThat(queue.configure(ENABLE).status()).isZero();
            ByteBuffer log = le(queue.log(0x70, 2048).data());
            assertThat(log.get(1024 + 3) & 3).as("TREQ").isEqualTo(1);
            assertThat(log.get(1024 + 768)).as("SECTYPE").isEqualTo((byte) 2);
        }
    }

    /** Linux 6.12 drops a connection on any record that is not application data. */
    @Test
    void aMillionRecordsBringNoKeyUpdate() throws IOException {
        TlsSession session = handshakeByteByByte();
        ByteBuf one = Unpooled.wrappedBuffer(new byte[1]);
        int records = (1 << 20) + 10;
        for (int i = 0; i < records; i++) {
            session.encrypt(one.readerIndex(0));
        }
        // header, data, content type, tag
        assertThat(output(session).length).isEqualTo(records * (5 + 1 + 1 + 16));
    }

    /** With the second candidate key, so that the kept ClientHello is needed. */
    private static TlsSession handshakeByteByByte() throws IOException {
        TlsSession session =
                new TlsSession(identity -> TlsPsk.candidates(identity, _ -> Optional.of(KEY)));
        TlsClientProtocol client = new TlsClientProtocol();
        client.connect(new PskClient(KEY, 0, true, HOST, SUBSYSTEM));
        while (client.getAvailableOutputBytes() > 0) {
            byte[] flight = new byte[client.getAvailableOutputBytes()];
            client.readOutput(flight, 0, flight.length);
            for (int i = 0; i < flight.length; i++) {
                session.decrypt(Unpooled.wrappedBuffer(flight, i, 1), ByteBufAllocator.DEFAULT)
                        .release();
                assertThat(i > 0 || session.isWithinRecord()).isTrue();
            }
            assertThat(session.isWithinRecord()).isFalse();
            client.offerInput(output(session));
        }
        assertThat(client.isHandshaking()).isFalse();
        return session;
    }

    private static byte[] output(TlsSession session) {
        ByteBuf out = session.output(ByteBufAllocator.DEFAULT);
        if (out == null) {
            return new byte[0];
        }
        byte[] bytes = ByteBufUtil.getBytes(out);
        out.release();
        return bytes;
    }
}
