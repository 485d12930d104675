package io.ashlar.metadata.ratis;

import io.ashlar.metadata.engine.EngineConfig;
import io.ashlar.security.ClusterTrust;
import io.ashlar.security.PeerTls;
import io.ashlar.security.RefusalLog;
import org.apache.ratis.conf.Parameters;
import org.apache.ratis.grpc.GrpcConfigKeys;
import org.apache.ratis.grpc.GrpcTlsConfig;
import org.apache.ratis.thirdparty.io.netty.handler.ssl.SslProvider;

/** Mutual TLS for Ratis's server and clients. */
final class RaftTls {
    private RaftTls() {}

    /** For a server or a client; empty parameters if the cluster is open. */
    static Parameters parameters(EngineConfig config) {
        Parameters parameters = new Parameters();
        config.tls().ifPresent(tls -> configure(parameters, tls));
        return parameters;
    }

    private static void configure(Parameters parameters, PeerTls tls) {
        RefusalLog refusals = new RefusalLog("Raft");
        ClusterTrust trust = tls.trust().withServersIn(tls.membership()).reporting(refusals);
        GrpcConfigKeys.TLS.setConf(parameters, config(tls, trust));
        GrpcConfigKeys.Server.setServicesCustomizer(
                parameters,
                (server, _) -> server.intercept(new RaftAuthorization(tls.membership(), refusals)));
    }

    /** The JDK's TLS: Raft carries too little data to need a second native library. */
    private static GrpcTlsConfig config(PeerTls tls, ClusterTrust trust) {
        return GrpcTlsConfig.newBuilder()
                .setKeyManager(tls.keys())
                .setTrustManager(trust)
                .setMutualTls(true)
                .setSslProvider(SslProvider.JDK)
                .setProtocols(ClusterTrust.PROTOCOL)
                .build();
    }
}
