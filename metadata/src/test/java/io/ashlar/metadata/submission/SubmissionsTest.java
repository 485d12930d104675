package io.ashlar.metadata.submission;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.common.NodeId;
import io.ashlar.common.VolumeId;
import io.ashlar.metadata.cluster.ClusterCommand;
import io.ashlar.metadata.cluster.Versions;
import io.ashlar.metadata.engine.ConsensusEngine;
import io.ashlar.metadata.engine.EngineException;
import io.ashlar.metadata.engine.EngineStatus;
import io.ashlar.metadata.engine.Voter;
import io.ashlar.metadata.hosts.HostCommand;
import io.ashlar.metadata.model.Command;
import io.ashlar.metadata.model.Outcome;
import io.ashlar.metadata.model.SessionImage;
import io.ashlar.metadata.projects.ProjectCommand;
import io.ashlar.metadata.replica.ControlReplica;
import io.ashlar.metadata.state.ControlState;
import io.ashlar.metadata.volumes.VolumeCommand;
import io.ashlar.metadata.wire.EntryCodec;
import io.ashlar.metadata.wire.Envelope;
import io.netty.buffer.Unpooled;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** Commands on their way: batched, repeated with their sequence, given up for good. */
class SubmissionsTest {
    private static final UUID CLIENT = new UUID(7, 7);
    private final FakeEngine engine = new FakeEngine();
    private final FakeTimer timer = new FakeTimer();
    private final ControlReplica replica = new ControlReplica();
    private final Submissions submissions =
            new Submissions(CLIENT, engine, this::view, timer, Duration.ofSeconds(10));
    private final List<String> told = new ArrayList<>();
    private long index;
    private int format = 6;

    private ControlState view() {
        return replica.state().withVersions(Versions.INITIAL.withActive(format));
    }

    @Test
    void aNestedCommandOfVersion6IsNotProposedBeforeTheFinalize() {
        format = 5;
        Command batch = new ClusterCommand.Batch(List.of(new HostCommand.CreateHost("h")));
        List<Outcome> outcomes = new ArrayList<>();
        submissions.submit(
                new ProjectCommand.InProject("acme", batch), Runnable::run, outcomes::add);
        assertThat(engine.proposals).isEmpty();
        assertThat(outcomes)
                .singleElement()
                .isInstanceOfSatisfying(
                        Outcome.Rejected.class,
                        rejected ->
                                assertThat(rejected.reason()).isEqualTo(Outcome.Reason.VERSION));
    }

    @Test
    void commandsFromBeforeAndAfterTheFinalizeAreAllApplied() {
        for (int i = 0; i < 20; i++) {
            format = i < 10 ? 5 : 6;
            submit("h" + i);
        }
        while (!engine.proposals.isEmpty()) {
            commit(engine.proposals.remove());
            timer.run();
        }
        assertThat(replica.state().hosts()).hasSize(20);
    }

    @Test
    void commandsThatArriveWhileEntriesAreUnderWayShareOne() {
        for (int i = 0; i < 100; i++) {
            submit("h" + i);
        }
        assertThat(engine.proposals).hasSize(4);
        commit(engine.proposals.remove());
        timer.run();
        assertThat(engine.proposals).hasSize(4);
        assertThat(EntryCodec.read(Unpooled.wrappedBuffer(engine.last().entry))).hasSize(96);
        while (!engine.proposals.isEmpty()) {
            commit(engine.proposals.remove());
            timer.run();
        }
        assertThat(told).hasSize(100).allMatch(line -> line.startsWith("Applied"));
        assertThat(replica.state().hosts()).hasSize(100);
    }

    @Test
    void aCommandThatNearlyFillsAnEntryGetsItsOwn() {
        for (int i = 0; i < 20; i++) {
            submit("h" + i);
        }
        Command large =
                new ProjectCommand.DeleteProject("p".repeat(EntryCodec.ENTRY_BYTES_MAX - 200));
        submissions.submit(
                large, Runnable::run, outcome -> told.add(outcome.getClass().getSimpleName()));
        while (!engine.proposals.isEmpty()) {
            commit(engine.proposals.remove());
            timer.run();
        }
        assertThat(told).hasSize(21).endsWith("Rejected");
    }

    @Test
    void whatTheEngineCouldNotPlaceIsRepeatedWithItsSequenceAndAppliedOnce() {
        submit("a");
        Proposal first = engine.proposals.remove();
        first.done.completeExceptionally(new EngineException("no leader"));
        timer.run();
        timer.advance(100);
        Proposal second = engine.proposals.remove();
        assertThat(envelope(second).sequence()).isEqualTo(envelope(first).sequence());
        // The first one was in the log all the same.
        apply(first.entry);
        assertThat(told).containsExactly("Applied a");
        submit("b");
        apply(new byte[][] {second.entry, engine.proposals.remove().entry});
        assertThat(told).containsExactly("Applied a", "Applied b");
        assertThat(replica.state().hosts()).containsOnlyKeys("a", "b");
    }

    /** Protects the others: what no node can read is refused here, and holds nobody up. */
    @Test
    void whatCouldNotBeReadIsNotProposed() {
        format = 5;
        TreeMap<String, String> labels = new TreeMap<>();
        for (int i = 0; i < 1000; i++) {
            labels.put("label" + i, "x");
        }
        List<Outcome> outcomes = new ArrayList<>();
        submissions.submit(
                new VolumeCommand.LabelVolume(new VolumeId(1), labels, new TreeSet<>()),
                Runnable::run,
                outcomes::add);
        assertThat(outcomes).singleElement().isInstanceOf(Outcome.Rejected.class);
        assertThat(engine.proposals).isEmpty();
    }

    @Test
    void aCommandThatWasGivenUpIsNotAppliedAfterALaterOne() {
        submit("a");
        Proposal late = engine.proposals.remove();
        timer.advance(10_000);
        assertThat(told).containsExactly("Unknown a");
        submit("b");
        commit(engine.proposals.remove());
        apply(late.entry);
        assertThat(told).containsExactly("Unknown a", "Applied b");
        assertThat(replica.state().hosts()).containsOnlyKeys("b");
        // Nor is it proposed any more.
        late.done.completeExceptionally(new EngineException("too late"));
        timer.run();
        timer.advance(1000);
        assertThat(engine.proposals).isEmpty();
    }

    @Test
    void anOutcomeThatCameBySnapshotIsTold() {
        submit("a");
        ControlReplica leader = new ControlReplica();
        leader.apply(5, Unpooled.wrappedBuffer(engine.proposals.remove().entry));
        replica.load(leader.save());
        submissions.onLoaded(replica::outcomeOf);
        assertThat(told).containsExactly("Applied a");
    }

    @Test
    void noMoreSequencesAreOpenThanResultsAreRemembered() {
        for (int i = 0; i < SessionImage.RESULTS_MAX + 10; i++) {
            submit("h" + i);
        }
        Proposal first = engine.proposals.remove();
        long highest = 0;
        while (!engine.proposals.isEmpty()) {
            Proposal proposal = engine.proposals.remove();
            for (Envelope e : EntryCodec.read(Unpooled.wrappedBuffer(proposal.entry))) {
                highest = Math.max(highest, e.sequence());
            }
            proposal.done.complete(null);
            timer.run();
        }
        assertThat(highest).isEqualTo(SessionImage.RESULTS_MAX);
        commit(first);
        timer.run();
        assertThat(envelope(engine.last()).sequence()).isEqualTo(SessionImage.RESULTS_MAX + 1L);
    }

    @Test
    void whatCannotBeWrittenIsRejectedAndWhatWaitsAtTheEndIsUnknown() {
        submit("x".repeat(EntryCodec.ENTRY_BYTES_MAX));
        assertThat(told.getFirst()).startsWith("Rejected");
        submit("a");
        submissions.close();
        submit("b");
        assertThat(told.subList(1, 3)).containsExactly("Unknown a", "Unknown b");
        assertThat(engine.proposals).hasSize(1);
    }

    private void submit(String host) {
        submissions.submit(
                new HostCommand.CreateHost(host),
                Runnable::run,
                outcome -> told.add(outcome.getClass().getSimpleName() + " " + host));
    }

    private void commit(Proposal proposal) {
        apply(proposal.entry);
        proposal.done.complete(null);
    }

    private void apply(byte[]... entries) {
        for (byte[] entry : entries) {
            submissions.onApplied(replica.apply(++index, Unpooled.wrappedBuffer(entry)));
        }
    }

    private static Envelope envelope(Proposal proposal) {
        return EntryCodec.read(Unpooled.wrappedBuffer(proposal.entry)).getFirst();
    }

    private record Proposal(byte[] entry, CompletableFuture<Void> done) {}

    /** Keeps what is proposed until the test decides about it. */
    private static final class FakeEngine implements ConsensusEngine {
        private final ArrayDeque<Proposal> proposals = new ArrayDeque<>();

        Proposal last() {
            return proposals.getLast();
        }

        @Override
        public CompletableFuture<Void> propose(byte[] entry, Duration timeout) {
            Proposal proposal = new Proposal(entry, new CompletableFuture<>());
            proposals.add(proposal);
            return proposal.done;
        }

        @Override
        public CompletableFuture<Void> readBarrier(Duration timeout) {
            throw new UnsupportedOperationException();
        }

        @Override
        public CompletableFuture<Void> changeVoters(
                List<Voter> expected, List<Voter> voters, Set<NodeId> leaving) {
            throw new UnsupportedOperationException();
        }

        @Override
        public void follow() {}

        @Override
        public void stepDown() {}

        @Override
        public void ping(Runnable pong) {
            pong.run();
        }

        @Override
        public CompletableFuture<Void> transferLeadership(NodeId to) {
            throw new UnsupportedOperationException();
        }

        @Override
        public CompletableFuture<Long> snapshotNow() {
            throw new UnsupportedOperationException();
        }

        @Override
        public boolean isCaughtUpLeader() {
            throw new UnsupportedOperationException();
        }

        @Override
        public EngineStatus status() {
            throw new UnsupportedOperationException();
        }

        @Override
        public void onRegistered(Map<NodeId, String> raftAddresses) {}

        @Override
        public boolean isStale() {
            return false;
        }

        @Override
        public boolean isFollowing(NodeId node) {
            return true;
        }

        @Override
        public void close() {}
    }
}
