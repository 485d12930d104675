package io.ashlar.metadata.ratis;

import io.ashlar.metadata.ratis.server.GuardedServer;
import io.ashlar.security.Membership;
import io.ashlar.security.NodeIdentity;
import java.util.Optional;
import java.util.function.Consumer;
import javax.net.ssl.SSLSession;
import org.apache.ratis.proto.RaftProtos.GroupInfoRequestProto;
import org.apache.ratis.proto.RaftProtos.GroupListRequestProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.thirdparty.io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import org.apache.ratis.thirdparty.io.grpc.Grpc;
import org.apache.ratis.thirdparty.io.grpc.Metadata;
import org.apache.ratis.thirdparty.io.grpc.ServerCall;
import org.apache.ratis.thirdparty.io.grpc.ServerCallHandler;
import org.apache.ratis.thirdparty.io.grpc.ServerInterceptor;
import org.apache.ratis.thirdparty.io.grpc.Status;

/**
 * Checks every Raft message against the sender's certificate: the sender must be a member, and must
 * vote and append under its own id. A removed node may still ask who the members are, which is how
 * it learns of its removal. Any node may ask for the generation.
 */
record RaftAuthorization(Membership membership, Consumer<String> onRefusal)
        implements ServerInterceptor {

    @Override
    public <Q, A> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
        SSLSession session = call.getAttributes().get(Grpc.TRANSPORT_ATTR_SSL_SESSION);
        Optional<NodeIdentity> peer = Optional.ofNullable(session).flatMap(NodeIdentity::ofPeer);
        return new SimpleForwardingServerCallListener<>(next.startCall(call, headers)) {
            private boolean isRefused;

            @Override
            public void onMessage(Q message) {
                if (isRefused) {
                    return;
                }
                Optional<String> reason =
                        peer.isEmpty()
                                ? Optional.of("the peer has no node certificate")
                                : refusal(peer.get(), message);
                if (reason.isEmpty()) {
                    super.onMessage(message);
                    return;
                }
                isRefused = true;
                onRefusal.accept(reason.get());
                call.close(Status.PERMISSION_DENIED.withDescription(reason.get()), new Metadata());
            }

            @Override
            public void onHalfClose() {
                if (!isRefused) {
                    super.onHalfClose();
                }
            }
        };
    }

    private Optional<String> refusal(NodeIdentity peer, Object message) {
        if (message instanceof GroupInfoRequestProto || message instanceof GroupListRequestProto) {
            return Optional.empty();
        }
        RaftRpcRequestProto header = GuardedServer.header(message);
        if (header != null
                && !header.getRequestorId().equals(Peers.id(peer.node()).toByteString())) {
            return Optional.of(
                    "the certificate of node " + peer.node().value() + " is used by another node");
        }
        return membership.refusal(peer);
    }
}
