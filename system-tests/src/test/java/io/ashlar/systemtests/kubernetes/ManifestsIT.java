package io.ashlar.systemtests.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.systemtests.cluster.Program;
import io.ashlar.systemtests.cluster.Waiting;
import io.ashlar.systemtests.guest.GuestWithFiles;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A real API server validates and admits the manifests. It has no nodes, so no pod runs. */
@Tag("kubernetes")
@Tag("needs.root")
@Tag("needs.micromamba")
class ManifestsIT {
    private static final Duration TIMEOUT = Duration.ofMinutes(1);

    @TempDir static Path directory;
    private static GuestWithFiles network;
    private static ControlPlane controlPlane;
    private static Kubectl kubectl;
    private static Path manifests;

    @BeforeAll
    static void start() throws Exception {
        network = new GuestWithFiles();
        controlPlane = new ControlPlane(network.nodes(), directory.resolve("control-plane"));
        controlPlane.awaitReady();
        kubectl = controlPlane.kubectl();
        manifests = Files.createDirectory(directory.resolve("manifests"));
        Path shipped = ControlPlane.HOME.resolve("integrations/kubernetes/manifests");
        try (var files = Files.newDirectoryStream(shipped, "*.yaml")) {
            for (Path file : files) {
                Files.copy(file, manifests.resolve(file.getFileName()));
            }
        }
    }

    @AfterAll
    static void stop() throws Exception {
        try (GuestWithFiles closedLast = network) {
            if (controlPlane != null) {
                controlPlane.close();
            }
        }
    }

    private static Program.Result apply() throws Exception {
        return kubectl.attempt(
                "apply --validate=strict --warnings-as-errors -k", manifests.toString());
    }

    /** Protects an operator who skips a step: the error names the file, and nothing is created. */
    @Test
    @Order(1)
    void aMissingFileStopsTheInstallation() throws Exception {
        for (String file : List.of("ashlar.env", "ca.crt", "token")) {
            assertThat(apply().errors()).contains(file + ": no such file");
            Files.writeString(
                    manifests.resolve(file),
                    file.equals("ashlar.env")
                            ? "ASHLAR_API=" + network.nodes().address(1)
                            : "unused");
        }
        assertThat(kubectl.list("csidrivers")).isEmpty();
    }

    /** Protects clusters without a snapshot controller. */
    @Test
    @Order(2)
    void withoutTheSnapshotCrdsOnlyTheSnapshotClassIsRefused() throws Exception {
        assertThat(apply().errors()).contains("VolumeSnapshotClass", "ensure CRDs are installed");

        controlPlane.addSnapshotClassCrd();
        assertThat(apply().orThrow().output().lines().filter(line -> line.endsWith(" created")))
                .containsExactly("volumesnapshotclass.snapshot.storage.k8s.io/ashlar created");
    }

    /** Protects against a controller pod that is privileged, or has an image without a registry. */
    @Test
    @Order(3)
    void theControllerPodsMeetTheRestrictedStandard() throws Exception {
        Waiting.until(
                "two pods are admitted",
                TIMEOUT,
                () -> kubectl.list("-n ashlar-csi pods").size() == 2);

        kubectl.run(
                "label --dry-run=server --overwrite --warnings-as-errors namespace ashlar-csi pod-security.kubernetes.io/enforce=restricted");
        assertThat(kubectl.controllerPod().findValuesAsString("image"))
                .hasSize(5)
                .allMatch(image -> image.matches(".+/.+:.+"));
    }

    /** Protects the cluster's secrets and workloads from the sidecars' account. */
    @ParameterizedTest
    @Order(4)
    @CsvSource({
        "update leases -n ashlar-csi, yes",
        "update leases -n kube-system, no",
        "get secrets -n ashlar-csi, no",
        "create pods, no",
        "patch nodes, no"
    })
    void theSidecarsHaveLimitedPermissions(String request, String answer) throws Exception {
        assertThat(kubectl.asController().attempt("auth can-i " + request).output())
                .startsWith(answer);
    }

    /** Protects the manual's examples of the kinds that Kubernetes itself defines. */
    @Test
    @Order(5)
    void theManualsClaimsAreValid() throws Exception {
        List<String> claims = Manual.find("(?s)\n(apiVersion: v1\n.*?)\n(?:---|```)");
        for (String claim : claims) {
            kubectl.create(claim);
        }
        assertThat(kubectl.list("persistentvolumeclaims")).hasSameSizeAs(claims);
    }

    /** Protects the documented way to uninstall. */
    @Test
    @Order(6)
    void oneCommandRemovesTheDriver() throws Exception {
        kubectl.run("delete -k", manifests.toString());

        assertThat(
                        kubectl.run(
                                "get -o name namespaces,csidrivers,storageclasses,clusterroles,clusterrolebindings"))
                .doesNotContain("ashlar");
    }
}
