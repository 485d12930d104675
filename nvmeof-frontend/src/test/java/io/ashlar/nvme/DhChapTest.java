package io.ashlar.nvme;

import static io.ashlar.nvme.ConnectedHost.NONE;
import static io.ashlar.nvme.ConnectedHost.filled;
import static io.ashlar.nvme.DhChapHost.message;
import static io.ashlar.nvme.DhChapHost.negotiate;
import static io.ashlar.nvme.HostQueue.HOST;
import static io.ashlar.nvme.MemoryTarget.SUBSYSTEM;
import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.common.crypt.ChapSecrets;
import io.ashlar.common.crypt.NvmeKey;
import io.ashlar.common.crypt.NvmeKeys;
import io.ashlar.common.crypt.Secret;
import io.ashlar.nvme.HostQueue.Completion;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Protects volumes from whoever only claims a host's NQN. */
class DhChapTest {
    private static final int ANY = 0xFFFF;
    private static final int ENABLE = 0x0046_0001;
    private static final int REQUIRED = 0x191;
    private static final byte[] ONE = {1};
    private static final NvmeKey KEY = key(1, 32, 7);
    private static final NvmeKey CONTROLLER_KEY = key(2, 48, 8);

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
        return new NvmeKey(NvmeKey.Kind.DHCHAP, hash, Secret.of(filled(bytes, value)));
    }

    private void setKeys(NvmeKey host, NvmeKey controller) {
        volumes.keys.put(
                HOST,
                new NvmeKeys(Optional.of(host), Optional.ofNullable(controller), Optional.empty()));
    }

    private HostQueue open() throws IOException {
        queues.add(new HostQueue(target.portal(), true, true));
        return queues.getLast();
    }

    /** A queue whose Connect has asked for authentication. */
    private HostQueue connect(int queueId, int controllerId) throws IOException {
        HostQueue queue = open();
        Completion connected = queue.connect(queueId, controllerId, SUBSYSTEM, HOST);
        assertThat(connected.status()).isZero();
        assertThat(connected.result() >> 16).as("AUTHREQ").isEqualTo(2);
        return queue;
    }

    private static int enable(HostQueue admin) throws IOException {
        assertThat(admin.configure(ENABLE).status()).isZero();
        return ConnectedHost.le(admin.identify(1, 0).data()).getShort(78) & 0xFFFF;
    }

    private static void assertFailure(HostQueue queue, ByteBuffer answer, int explanation)
            throws IOException {
        assertThat(answer.array()).startsWith(0, 0xF1, 0, 0, 0x34, 0x12, 1, explanation);
        assertThat(queue.isClosed()).isTrue();
    }

    @ParameterizedTest
    @CsvSource({
        "1,0,0,32",
        "2,0,1,32",
        "3,0,2,48",
        "1,1,3,64",
        "2,2,0,48",
        "3,3,0,64",
        "1,4,1,32",
        "3,5,3,64"
    })
    void everyHashGroupAndKeyTransformationWorks(
            byte hash, byte group, int transformation, int bytes) throws Exception {
        NvmeKey key = key(transformation, bytes, 1);
        NvmeKey controllerKey = key(transformation, bytes, 2);
        setKeys(key, controllerKey);
        HostQueue admin = connect(0, ANY);
        DhChapHost host = new DhChapHost(admin);
        ByteBuffer challenge = host.exchange(negotiate(new byte[] {hash}, new byte[] {group}));
        assertThat(challenge.get(8)).isEqualTo(hash);
        assertThat(challenge.get(9)).isEqualTo(group);
        host.finish(host.exchange(host.reply(challenge, key, true)), controllerKey);
        assertThat(admin.configure(ENABLE).status()).isZero();
    }

    @Test
    void everyQueueAuthenticatesBeforeAnyOtherCommand() throws Exception {
        setKeys(KEY, CONTROLLER_KEY);
        volumes.protect(HOST, new ChapSecrets(Secret.of("its iSCSI secret"), Optional.empty()));
        HostQueue admin = connect(0, ANY);
        assertThat(admin.configure(ENABLE).code()).isEqualTo(REQUIRED);
        assertThat(admin.identify(2, 0).code()).isEqualTo(REQUIRED);
        assertThat(volumes.associated).isEmpty();
        new DhChapHost(admin).authenticate(KEY, null);
        HostQueue io = connect(1, enable(admin));
        assertThat(io.write(nsid, 0, 1, filled(512, 1)).code()).isEqualTo(REQUIRED);
        assertThat(io.read(nsid, 0, 1, 512).code()).isEqualTo(REQUIRED);
        assertThat(volumes.requests).isEmpty();
        new DhChapHost(io).authenticate(KEY, CONTROLLER_KEY);
        assertThat(io.write(nsid, 0, 1, filled(512, 2)).status()).isZero();
        assertThat(io.read(nsid, 0, 1, 512).data()).isEqualTo(filled(512, 2));
    }

    @Test
    void aWrongKeyEndsOnlyItsOwnConnection() throws Exception {
        setKeys(KEY, null);
        HostQueue admin = connect(0, ANY);
        new DhChapHost(admin).authenticate(KEY, null);
        int controller = enable(admin);
        for (HostQueue queue : List.of(connect(0, ANY), connect(1, controller))) {
            DhChapHost host = new DhChapHost(queue);
            ByteBuffer challenge = host.exchange(negotiate(ONE, ONE));
            assertFailure(queue, host.exchange(host.reply(challenge, key(1, 32, 9), false)), 1);
        }
        assertThat(volumes.associated).hasSize(1);
        assertThat(admin.identify(1, 0).status()).isZero();
    }

    @Test
    void aReplyIsValidForOneChallengeOnly() throws Exception {
        setKeys(KEY, null);
        DhChapHost first = new DhChapHost(connect(0, ANY));
        ByteBuffer reply = first.reply(first.exchange(negotiate(ONE, new byte[] {0})), KEY, false);
        first.finish(first.exchange(reply), null);
        HostQueue queue = connect(0, ANY);
        DhChapHost second = new DhChapHost(queue);
        second.exchange(negotiate(ONE, new byte[] {0}));
        assertFailure(queue, second.exchange(reply), 1);
    }

    @Test
    void reauthenticationUsesTheCurrentKeyWhileCommandsGoOn() throws Exception {
        setKeys(KEY, null);
        HostQueue admin = connect(0, ANY);
        DhChapHost host = new DhChapHost(admin);
        host.authenticate(KEY, null);
        enable(admin);
        NvmeKey newer = key(3, 64, 4);
        setKeys(newer, CONTROLLER_KEY);
        ByteBuffer challenge = host.exchange(negotiate(new byte[] {1, 2, 3}, new byte[] {0, 5, 1}));
        assertThat(challenge.getShort(8)).as("SHA-512, ffdhe2048").isEqualTo((short) 0x0103);
        assertThat(admin.identify(1, 0).status()).isZero();
        host.finish(host.exchange(host.reply(challenge, newer, true)), CONTROLLER_KEY);
        assertThat(volumes.associated).hasSize(1);
        challenge = host.exchange(negotiate(ONE, ONE));
        assertFailure(admin, host.exchange(host.reply(challenge, KEY, false)), 1);
    }

    @Test
    void mutualAuthenticationNeedsAControllerKeyAndTheHostsConfirmation() throws Exception {
        setKeys(KEY, null);
        HostQueue queue = connect(0, ANY);
        DhChapHost host = new DhChapHost(queue);
        assertFailure(
                queue, host.exchange(host.reply(host.exchange(negotiate(ONE, ONE)), KEY, true)), 1);
        setKeys(KEY, CONTROLLER_KEY);
        queue = connect(0, ANY);
        host = new DhChapHost(queue);
        host.exchange(host.reply(host.exchange(negotiate(ONE, ONE)), KEY, true));
        assertThat(queue.configure(ENABLE).code()).isEqualTo(REQUIRED);
        assertThat(host.send(message(0, 0xF0, 8))).isZero();
        assertThat(queue.isClosed()).isTrue();
        assertThat(volumes.associated).isEmpty();
    }

    @Test
    void aWrongNegotiateIsExplained() throws Exception {
        setKeys(KEY, null);
        assertNegotiateFails(negotiate(ONE, ONE).put(8, (byte) 2), 2);
        assertNegotiateFails(negotiate(ONE, ONE).put(6, (byte) 1), 3);
        assertNegotiateFails(negotiate(new byte[] {9}, ONE), 4);
        assertNegotiateFails(negotiate(ONE, new byte[] {9}), 5);
        assertNegotiateFails(negotiate(ONE, ONE).put(7, (byte) 2), 6);
        assertNegotiateFails(negotiate(ONE, ONE).put(10, (byte) 200), 6);
    }

    private void assertNegotiateFails(ByteBuffer message, int explanation) throws IOException {
        HostQueue queue = connect(0, ANY);
        assertFailure(queue, new DhChapHost(queue).exchange(message), explanation);
    }

    @Test
    void aWrongReplyIsExplained() throws Exception {
        setKeys(KEY, null);
        assertReplyFails(reply -> reply.put(1, (byte) 4), 7); // Success2 in its place
        assertReplyFails(reply -> reply.putShort(4, (short) 1), 6);
        assertReplyFails(reply -> reply.put(6, (byte) 0), 6);
        assertReplyFails(reply -> reply.putShort(10, (short) 0), 6);
        assertReplyFails(reply -> reply.put(80, new byte[256]).put(335, (byte) 1), 6);
        assertReplyFails(reply -> reply.put(80, filled(256, 0xFF)), 6);
    }

    private void assertReplyFails(Consumer<ByteBuffer> damage, int explanation) throws Exception {
        HostQueue queue = connect(0, ANY);
        DhChapHost host = new DhChapHost(queue);
        ByteBuffer reply = host.reply(host.exchange(negotiate(ONE, ONE)), KEY, false);
        damage.accept(reply);
        assertFailure(queue, host.exchange(reply), explanation);
    }

    @Test
    void commandsOutsideATransactionAreRefused() throws IOException {
        setKeys(KEY, null);
        HostQueue queue = connect(0, ANY);
        assertThat(queue.command(DhChapHost.command(6, 4096), NONE, 4096).code()).isEqualTo(0x00C);
        assertThat(new DhChapHost(queue).send(message(1, 4, 16))).isEqualTo(0x400C);
        assertThat(queue.command(DhChapHost.command(5, 4), new byte[4], 0).code()).isEqualTo(0x002);
        assertThat(queue.command(DhChapHost.command(6, 64).put(43, (byte) 1), NONE, 64).code())
                .isEqualTo(0x002);
        assertThat(queue.configure(ENABLE).code()).isEqualTo(REQUIRED);
    }

    @Test
    void aNewQueueOfAnOlderControllerIsHeldToTheNewSecrets() throws IOException {
        HostQueue admin = open();
        assertThat(admin.connect(0, ANY, SUBSYSTEM, HOST).result() >> 16).isZero();
        int controller = enable(admin);
        volumes.protect(HOST, new ChapSecrets(Secret.of("its iSCSI secret"), Optional.empty()));
        assertThat(open().connect(1, controller, SUBSYSTEM, HOST).code()).isEqualTo(0x184);
        volumes.keys.put(HOST, NvmeKeys.UNREADABLE);
        assertThat(open().connect(1, controller, SUBSYSTEM, HOST).code()).isEqualTo(0x181);
        setKeys(KEY, null);
        assertThat(connect(1, controller).read(nsid, 0, 1, 512).code()).isEqualTo(REQUIRED);
    }

    @Test
    void controllerIdsAreFromTheNodesRange() throws IOException {
        volumes.controllerRange = OptionalInt.empty();
        assertThat(open().connect(0, ANY, SUBSYSTEM, HOST).code()).isEqualTo(0x181);
        volumes.controllerRange = OptionalInt.of(63);
        assertThat(open().connect(0, ANY, SUBSYSTEM, HOST).result()).isEqualTo(62 * 1024 + 1);
    }
}
