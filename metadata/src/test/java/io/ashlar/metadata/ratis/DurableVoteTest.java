package io.ashlar.metadata.ratis;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import jdk.jfr.Recording;
import jdk.jfr.consumer.RecordedEvent;
import jdk.jfr.consumer.RecordingFile;
import org.apache.ratis.proto.RaftProtos.RaftGroupIdProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A power cut must not undo a vote that a candidate has received. */
class DurableVoteTest {
    @TempDir Path root;

    @Test
    void theVoteFileAndThenItsDirectoryAreFsyncedBeforeTheReply() throws IOException {
        try (var group = new TestEngines(3, Duration.ofSeconds(20));
                var recording = new Recording()) {
            RatisEngine voter = group.start(group.nodes.getFirst(), root, group.nodes, true);
            group.engines.add(voter);
            var member = voter.run().division().getMemberId();
            var header =
                    RaftRpcRequestProto.newBuilder()
                            .setRequestorId(Peers.id(group.nodes.getLast().node()).toByteString())
                            .setReplyId(member.getPeerId().toByteString())
                            .setRaftGroupId(
                                    RaftGroupIdProto.newBuilder()
                                            .setId(member.getGroupId().toByteString()));
            var request =
                    RequestVoteRequestProto.newBuilder()
                            .setServerRequest(header)
                            .setCandidateTerm(7);

            recording.enable("jdk.FileForce").withoutThreshold();
            recording.start();
            var reply = voter.run().server().requestVote(request.build());
            recording.stop();

            assertThat(reply.getServerReply().getSuccess()).isTrue();
            assertThat(fsyncedNames(recording)).containsSubsequence("raft-meta.tmp", "current");
        }
    }

    private List<String> fsyncedNames(Recording recording) throws IOException {
        Path dump = root.resolve("fsyncs.jfr");
        recording.dump(dump);
        return RecordingFile.readAllEvents(dump).stream()
                .sorted(Comparator.comparing(RecordedEvent::getStartTime))
                .map(event -> Path.of(event.getString("path")))
                .filter(path -> path.startsWith(root))
                .map(path -> path.getFileName().toString())
                .toList();
    }
}
