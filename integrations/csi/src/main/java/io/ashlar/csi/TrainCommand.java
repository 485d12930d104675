package io.ashlar.csi;

import io.ashlar.csi.initiator.PortalFilter;
import io.ashlar.csi.kubelet.GetInfoRequest;
import io.ashlar.csi.kubelet.RegistrationGrpc;
import io.ashlar.csi.linux.Programs;
import io.ashlar.csi.node.NodeService;
import io.ashlar.csi.rpc.UnixSockets;
import io.ashlar.csi.v1.IdentityGrpc;
import io.ashlar.csi.v1.NodeGetCapabilitiesRequest;
import io.ashlar.csi.v1.NodeGetInfoRequest;
import io.ashlar.csi.v1.NodeGrpc;
import io.ashlar.csi.v1.NodeUnstageVolumeRequest;
import io.ashlar.csi.v1.ProbeRequest;
import io.grpc.ManagedChannel;
import io.grpc.Server;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;

/**
 * Loads the classes that the node service needs, for an ahead-of-time cache. Needs no privileges.
 */
@Command(name = "train", hidden = true)
final class TrainCommand implements Callable<Integer> {
    @Override
    public Integer call() throws IOException {
        Path directory = Files.createTempDirectory("ashlar-csi");
        directory.toFile().deleteOnExit();
        Path socket = directory.resolve("csi.sock");
        var service =
                new NodeService(
                        "training",
                        Optional.empty(),
                        0,
                        Map.of(),
                        directory,
                        new PortalFilter(List.of()));
        Server server =
                UnixSockets.serve(
                        socket,
                        new IdentityService(false),
                        service,
                        new RegistrationService(socket));
        ManagedChannel channel = UnixSockets.connect(socket);
        try {
            RegistrationGrpc.newBlockingStub(channel).getInfo(GetInfoRequest.getDefaultInstance());
            IdentityGrpc.newBlockingStub(channel).probe(ProbeRequest.getDefaultInstance());
            var node = NodeGrpc.newBlockingStub(channel);
            node.nodeGetInfo(NodeGetInfoRequest.getDefaultInstance());
            node.nodeGetCapabilities(NodeGetCapabilitiesRequest.getDefaultInstance());
            node.nodeUnstageVolume(
                    NodeUnstageVolumeRequest.newBuilder()
                            .setVolumeId(UUID.randomUUID().toString())
                            .setStagingTargetPath(directory.toString())
                            .build());
            Programs.run("stat", directory.toString());
        } finally {
            channel.shutdownNow();
            server.shutdownNow();
        }
        return 0;
    }
}
