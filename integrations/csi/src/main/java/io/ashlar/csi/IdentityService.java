package io.ashlar.csi;

import io.ashlar.common.SoftwareVersion;
import io.ashlar.csi.rpc.Calls;
import io.ashlar.csi.v1.GetPluginCapabilitiesRequest;
import io.ashlar.csi.v1.GetPluginCapabilitiesResponse;
import io.ashlar.csi.v1.GetPluginInfoRequest;
import io.ashlar.csi.v1.GetPluginInfoResponse;
import io.ashlar.csi.v1.IdentityGrpc;
import io.ashlar.csi.v1.PluginCapability;
import io.ashlar.csi.v1.ProbeRequest;
import io.ashlar.csi.v1.ProbeResponse;
import io.grpc.stub.StreamObserver;

/** The CSI identity service, which is the same beside the controller and the node service. */
final class IdentityService extends IdentityGrpc.IdentityImplBase {
    static final String DRIVER_NAME = "csi.ashlar.io";

    @Override
    public void getPluginInfo(
            GetPluginInfoRequest request, StreamObserver<GetPluginInfoResponse> observer) {
        Calls.reply(
                observer,
                GetPluginInfoResponse.newBuilder()
                        .setName(DRIVER_NAME)
                        .setVendorVersion(SoftwareVersion.CURRENT)
                        .build());
    }

    @Override
    public void getPluginCapabilities(
            GetPluginCapabilitiesRequest request,
            StreamObserver<GetPluginCapabilitiesResponse> observer) {
        var controller =
                PluginCapability.Service.newBuilder()
                        .setType(PluginCapability.Service.Type.CONTROLLER_SERVICE);
        var expansion =
                PluginCapability.VolumeExpansion.newBuilder()
                        .setType(PluginCapability.VolumeExpansion.Type.ONLINE);
        Calls.reply(
                observer,
                GetPluginCapabilitiesResponse.newBuilder()
                        .addCapabilities(PluginCapability.newBuilder().setService(controller))
                        .addCapabilities(
                                PluginCapability.newBuilder().setVolumeExpansion(expansion))
                        .build());
    }

    /** Does not ask the cluster: a failed probe restarts the driver, which cannot end an outage. */
    @Override
    public void probe(ProbeRequest request, StreamObserver<ProbeResponse> observer) {
        Calls.reply(observer, ProbeResponse.getDefaultInstance());
    }
}
