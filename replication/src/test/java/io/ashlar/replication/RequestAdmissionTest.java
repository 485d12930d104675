package io.ashlar.replication;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.common.ChunkId;
import io.ashlar.common.NodeId;
import io.ashlar.common.PgId;
import io.ashlar.common.ProcessId;
import io.ashlar.common.VolumeId;
import io.ashlar.common.data.Payload;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

/** The requests of all owners together cannot exceed a primary's budget. */
final class RequestAdmissionTest {
    private static final int MIB = 1 << 20;
    private static final NodeId SELF = new NodeId(1);
    private static final NodeId SLOW = new NodeId(2);
    private static final NodeId OTHER = new NodeId(3);
    private static final PgId GROUP = new PgId(1, 0);
    private static final ChunkId CHUNK = new ChunkId(new VolumeId(1), 1, 0);
    private static final PgRequest READ = new PgRequest.Read(GROUP, 1, CHUNK, 0, MIB);
    private static final Optional<PgReply> DONE = Optional.of(PgReply.DONE);

    /** Replies to {@link #SLOW} that its link has not taken. */
    private final ArrayDeque<Runnable> unsent = new ArrayDeque<>();

    private final ArrayDeque<Consumer<Optional<PgReply>>> running = new ArrayDeque<>();
    private final List<Optional<PgReply>> replies = new ArrayList<>();
    private final RequestAdmission admission = new RequestAdmission(new OneSlowLink());

    private final class OneSlowLink implements PeerTransport {
        @Override
        public ProcessId self() {
            return new ProcessId(SELF, 1);
        }

        @Override
        public void register(Lane lane, MessageFamily family) {}

        @Override
        public boolean send(Lane lane, NodeId to, PeerMessage message) {
            return true;
        }

        @Override
        public long budgetBytes() {
            return 32 * MIB;
        }

        @Override
        public void whenSent(NodeId to, Runnable task) {
            if (to.equals(SLOW)) {
                unsent.add(task);
            } else {
                task.run();
            }
        }
    }

    private void submit(NodeId from, PgRequest request, int times) {
        for (int i = 0; i < times; i++) {
            admission.submit(from, request, replies::add, running::add);
        }
    }

    private void completeAll() {
        while (!running.isEmpty()) {
            running.remove().accept(DONE);
        }
    }

    private static PgRequest write(PgId group) {
        return new PgRequest.Write(group, 1, CHUNK, 0, Payload.zeros(MIB), new int[0]);
    }

    @Test
    void readsWaitForTheirOwnLinkOnly() {
        submit(SLOW, READ, 100);
        completeAll();
        assertThat(replies).hasSize(8);

        submit(OTHER, READ, 100);
        completeAll();
        assertThat(replies).hasSize(108);

        while (!unsent.isEmpty()) {
            unsent.remove().run();
            completeAll();
            assertThat(admission.used()).isLessThanOrEqualTo(8 * MIB);
        }
        assertThat(replies).hasSize(200).containsOnly(DONE);
        assertThat(admission.used()).isZero();
    }

    @Test
    void writesBeyondTheBudgetAreRedirectedAndAStuckGroupDelaysNoOther() {
        submit(SLOW, write(GROUP), 20);
        assertThat(running).hasSize(8);
        assertThat(replies).hasSize(12).allMatch(Optional::isEmpty);

        submit(SLOW, write(new PgId(1, 1)), 4);
        assertThat(running).hasSize(12);
        completeAll();
        assertThat(admission.used()).isZero();
    }

    @Test
    void requestsOfThisNodeAreNotCountedAgain() {
        submit(SELF, READ, 50);
        submit(SELF, write(GROUP), 50);
        assertThat(running).hasSize(100);
    }
}
