package io.ashlar.metadata.ratis;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ashlar.common.NodeId;
import io.ashlar.metadata.MetadataConfig;
import io.ashlar.metadata.MetadataServer;
import io.ashlar.metadata.access.AccessCommand;
import io.ashlar.metadata.cluster.ClusterCommand;
import io.ashlar.metadata.engine.Voter;
import io.ashlar.metadata.model.Command;
import io.ashlar.metadata.model.Outcome;
import io.ashlar.security.CertificateAuthority;
import io.ashlar.security.Membership;
import io.ashlar.security.NodeCredentials;
import io.ashlar.security.PeerTls;
import io.ashlar.security.TlsDirectory;
import java.io.IOException;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.proto.RaftProtos.RaftGroupIdProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteReplyProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.proto.grpc.RaftServerProtocolServiceGrpc;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.thirdparty.io.grpc.ManagedChannel;
import org.apache.ratis.thirdparty.io.grpc.netty.GrpcSslContexts;
import org.apache.ratis.thirdparty.io.grpc.netty.NettyChannelBuilder;
import org.apache.ratis.thirdparty.io.netty.handler.ssl.SslContextBuilder;
import org.apache.ratis.thirdparty.io.netty.handler.ssl.SslProvider;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A real Raft server takes a vote request only from a member, and only in that member's name. */
class RaftTlsTest {
    private static final UUID CLUSTER = new UUID(5, 6);
    private static final CertificateAuthority CA =
            CertificateAuthority.create(CLUSTER, Instant.now());

    @TempDir private Path root;
    private String address;

    private NodeCredentials credentials(int node, InstantSource clock) throws IOException {
        Path home = Files.createTempDirectory(root, "node");
        TlsDirectory directory = new TlsDirectory(home);
        directory.write(CA, CertificateAuthority.newKeyPair());
        var settings =
                new NodeCredentials.Settings(
                        directory,
                        home,
                        CLUSTER,
                        new NodeId(node),
                        List.of("127.0.0.1"),
                        Duration.ofDays(1));
        return new NodeCredentials(settings, clock);
    }

    private RequestVoteReplyProto askForVote(NodeCredentials sender, int candidate)
            throws Exception {
        PeerTls tls = sender.tls(Membership.ANY);
        var context =
                GrpcSslContexts.configure(SslContextBuilder.forClient(), SslProvider.JDK)
                        .keyManager(tls.keys())
                        .trustManager(tls.trust());
        ManagedChannel channel =
                NettyChannelBuilder.forTarget(address).sslContext(context.build()).build();
        var header =
                RaftRpcRequestProto.newBuilder()
                        .setRequestorId(Peers.id(new NodeId(candidate)).toByteString())
                        .setReplyId(Peers.id(new NodeId(1)).toByteString())
                        .setRaftGroupId(
                                RaftGroupIdProto.newBuilder()
                                        .setId(RaftGroupId.valueOf(CLUSTER).toByteString()));
        try {
            return RaftServerProtocolServiceGrpc.newBlockingStub(channel)
                    .withDeadlineAfter(30, TimeUnit.SECONDS)
                    .requestVote(
                            RequestVoteRequestProto.newBuilder()
                                    .setServerRequest(header)
                                    .setPreVote(true)
                                    .build());
        } finally {
            channel.shutdownNow();
        }
    }

    private static void apply(MetadataServer server, Command command) {
        var done = new CompletableFuture<Outcome>();
        server.client().submit(command, Runnable::run, done::complete);
        assertThat(done.join()).isInstanceOf(Outcome.Applied.class);
    }

    @Test
    void onlyAMemberIsHeardAndOnlyUnderItsOwnId() throws Exception {
        try (ServerSocket free = new ServerSocket(0)) {
            address = "127.0.0.1:" + free.getLocalPort();
        }
        NodeId self = new NodeId(1);
        var config =
                new MetadataConfig(
                        self,
                        CLUSTER,
                        Files.createDirectory(root.resolve("raft")),
                        address,
                        List.of(new Voter(self, address)),
                        true,
                        new UUID(1, 1),
                        MetadataConfig.Timing.DEFAULT,
                        _ -> {},
                        Optional.of(credentials(1, InstantSource.system())));
        try (MetadataServer server = MetadataServer.start(config)) {
            NodeCredentials second = credentials(2, InstantSource.system());
            apply(server, new AccessCommand.SetNodeKey(new NodeId(2), "", second.identity().key()));
            assertThat(askForVote(second, 2).hasServerReply()).isTrue();

            assertThatThrownBy(() -> askForVote(second, 3))
                    .hasMessageContaining("the certificate of node 2 is used by another node");
            assertThatThrownBy(() -> askForVote(credentials(2, InstantSource.system()), 2))
                    .hasMessageContaining("node 2 has not joined this cluster with that key");
            var past = InstantSource.offset(InstantSource.system(), Duration.ofDays(-2));
            assertThatThrownBy(() -> askForVote(credentials(4, past), 4))
                    .hasMessageContaining("UNAVAILABLE");

            apply(server, new ClusterCommand.RemoveNode(new NodeId(2)));
            assertThatThrownBy(() -> askForVote(second, 2))
                    .hasMessageContaining("the certificate of node 2 is revoked");
        }
    }
}
