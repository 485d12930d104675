package io.ashlar.csi;

import io.ashlar.csi.kubelet.GetInfoRequest;
import io.ashlar.csi.kubelet.GetInfoResponse;
import io.ashlar.csi.kubelet.NotifyRegistrationStatusRequest;
import io.ashlar.csi.kubelet.NotifyRegistrationStatusResponse;
import io.ashlar.csi.kubelet.RegistrationGrpc;
import io.ashlar.csi.rpc.Calls;
import io.grpc.stub.StreamObserver;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Registers the node service's socket with the kubelet, in place of node-driver-registrar. */
final class RegistrationService extends RegistrationGrpc.RegistrationImplBase {
    private static final Logger LOG = LoggerFactory.getLogger(RegistrationService.class);

    private final Path endpoint;
    private final CompletableFuture<String> refusal = new CompletableFuture<>();

    RegistrationService(Path endpoint) {
        this.endpoint = endpoint;
    }

    @Override
    public void getInfo(GetInfoRequest request, StreamObserver<GetInfoResponse> observer) {
        Calls.reply(
                observer,
                GetInfoResponse.newBuilder()
                        .setType("CSIPlugin")
                        .setName(IdentityService.DRIVER_NAME)
                        .setEndpoint(endpoint.toString())
                        .addSupportedVersions("1.0.0")
                        .build());
    }

    @Override
    public void notifyRegistrationStatus(
            NotifyRegistrationStatusRequest request,
            StreamObserver<NotifyRegistrationStatusResponse> observer) {
        Calls.reply(observer, NotifyRegistrationStatusResponse.getDefaultInstance());
        if (request.getPluginRegistered()) {
            LOG.info("registered with the kubelet");
        } else {
            refusal.complete(request.getError());
        }
    }

    /** Blocks until the kubelet reports a failed registration, and returns its reason. */
    String awaitRefusal() {
        return refusal.join();
    }
}
