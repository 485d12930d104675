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
import tools.jackson.databind.JsonNode;

/**
 * A real API server validates and admits the Helm chart, and the kustomize directory that is
 * rendered from it. It has no nodes, so no pod runs.
 */
@Tag("kubernetes")
@Tag("needs.root")
@Tag("needs.micromamba")
class ManifestsIT {
    private static final Duration TIMEOUT = Duration.ofMinutes(1);

    private static final String CLUSTER_KINDS =
            "csidrivers,storageclasses,clusterroles,clusterrolebindings";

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
        controlPlane
                .shell(
                        directory,
                        "'"
                                + ControlPlane.HOME
                                + "/integrations/kubernetes/package-chart' . 1.0.0+1")
                .orThrow();
        manifests = directory.resolve("kubernetes");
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
        "create csistoragecapacities -n ashlar-csi, yes",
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
        assertThat(kubectl.run("get -o name namespaces," + CLUSTER_KINDS)).doesNotContain("ashlar");
    }

    /** Protects an operator who skips a step or mistypes a value. */
    @ParameterizedTest
    @Order(7)
    @CsvSource(
            delimiter = '|',
            value = {
                "--set-file ca=ca.crt,token=token | api is missing",
                "--set api={a} --set-file token=token | --set-file ca=",
                "--set api={a} --set-file ca=ca.crt,token=ca.crt | --set-file token=",
                "--set api={a},existingSecret=s,node.maxVolume=1 | maxVolume",
                "--set api={a},existingSecret=s,snapshotMetadata.enabled=true | CRD"
            })
    void helmRefusesWrongValues(String values, String message) throws Exception {
        Files.writeString(directory.resolve("ca.crt"), "-----BEGIN CERTIFICATE-----\n");
        Files.writeString(directory.resolve("token"), "ashlar_unused\n");
        Program.Result result =
                controlPlane.shell(directory, "helm install ashlar-csi *.tgz " + values);
        assertThat(result.exitCode()).isNotZero();
        assertThat(result.errors()).contains(message);
        assertThat(kubectl.list("csidrivers")).isEmpty();
    }

    /** Protects running pods: no workload of the driver is deleted on the way. */
    @Test
    @Order(8)
    void helmTakesOverFromKustomize() throws Exception {
        apply().orThrow();
        String query =
                "get -n ashlar-csi -o jsonpath={..metadata.uid} deployments,daemonsets,storageclasses";
        String before = kubectl.run(query);
        String flags = Manual.find("add `(--take-ownership.*?)`").getFirst();
        String install = Manual.helmInstallation();
        shell(install.substring(install.indexOf("helm ")) + " " + flags);
        assertThat(kubectl.run(query)).isEqualTo(before);
        assertThat(
                        kubectl.controllerPod()
                                .at("/containers/0/env/0/valueFrom/configMapKeyRef/name")
                                .asString())
                .isEqualTo("ashlar-csi");
        assertThat(kubectl.controllerPod().path("containers"))
                .allMatch(each ->
                        each.has("livenessProbe") && each.at("/resources/requests").has("memory"));
        assertThat(kubectl.controllerPod().toString()).doesNotContain("CSIVolumeGroupSnapshot");
    }

    @Test
    @Order(9)
    void anUpgradeAddsWhatTheClusterNowSupports() throws Exception {
        controlPlane.addCrds(
                "optional-crds.yaml",
                "volumegroupsnapshotclasses,volumegroupsnapshotcontents,snapshotmetadataservices");
        Files.writeString(
                directory.resolve("values.yaml"),
                Manual.find("(?s)```yaml\n(node:.*?)```").getFirst());
        shell("helm lint --strict *.tgz --set api={a},existingSecret=s");
        String upgrade =
                "helm upgrade -n ashlar-csi ashlar-csi *.tgz --reset-then-reuse-values -f values.yaml";
        shell(upgrade);

        assertThat(kubectl.controllerPod().toString())
                .contains("CSIVolumeGroupSnapshot=true", "csi-snapshot-metadata");
        assertThat(kubectl.list("volumegroupsnapshotclasses")).hasSize(1);
        assertThat(kubectl.get("-n ashlar-csi daemonset/ashlar-csi-node").path("spec").toString())
                .doesNotContain("\"/var/lib/kubelet");
        assertThat(kubectl.run("get -o name storageclasses"))
                .contains("/database")
                .doesNotContain("ashlar-iscsi-xfs");
        assertThat(kubectl.get("storageclass/database").at("/parameters/iops").asString())
                .isEqualTo("1000000");
        JsonNode service = kubectl.get("snapshotmetadataservice/csi.ashlar.io").path("spec");
        shell(upgrade);
        assertThat(kubectl.get("snapshotmetadataservice/csi.ashlar.io").path("spec"))
                .isEqualTo(service);
        Files.write(directory.resolve("service-ca.crt"), service.path("caCert").binaryValue());
        shell(
                """
                kubectl -n ashlar-csi get secret ashlar-csi-snapshot-metadata -o 'jsonpath={.data.tls\\.crt}' |
                    base64 -d | openssl verify -CAfile service-ca.crt -verify_hostname %s
                """
                        .formatted(service.path("address").asString().split(":")[0]));
    }

    /** The metadata sidecar fails for a group snapshot's member unless there is exactly one. */
    @Test
    @Order(10)
    void theDriverHasOneDefaultSnapshotClass() throws Exception {
        assertThat(defaultSnapshotClasses()).containsExactly("ashlar");

        kubectl.create(
                """
                apiVersion: snapshot.storage.k8s.io/v1
                kind: VolumeSnapshotClass
                metadata:
                  name: retained
                  annotations: {snapshot.storage.kubernetes.io/is-default-class: "true"}
                driver: csi.ashlar.io
                deletionPolicy: Retain
                """);
        shell("helm upgrade -n ashlar-csi ashlar-csi *.tgz --reset-then-reuse-values");
        assertThat(defaultSnapshotClasses()).containsExactly("retained");
    }

    private static List<String> defaultSnapshotClasses() throws Exception {
        String annotation =
                "/metadata/annotations/snapshot.storage.kubernetes.io~1is-default-class";
        return kubectl.list("volumesnapshotclasses").stream()
                .filter(each -> each.at(annotation).asString("").equals("true"))
                .map(each -> each.at("/metadata/name").asString())
                .toList();
    }

    /** Argo CD renders without the cluster, and syncs until its output equals what is there. */
    @Test
    @Order(11)
    void withItsOwnCertificateEachRenderIsTheSame() throws Exception {
        String render =
                """
                helm template ashlar-csi *.tgz -n ashlar-csi --set api={a},existingSecret=s \
                -a cbt.storage.k8s.io/v1beta1/SnapshotMetadataService --set snapshotMetadata.enabled=true \
                """;
        String secret = "--set snapshotMetadata.existingSecret=own ";
        String ca = "--set-file snapshotMetadata.ca=service-ca.crt ";
        String first = shell(render + secret + ca);
        assertThat(shell(render + secret + ca)).isEqualTo(first);
        assertThat(first)
                .contains("secretName: \"own\"", "caCert: " + shell("base64 -w 0 service-ca.crt"))
                .doesNotContain("kind: Secret");
        shell(render + secret + ca + "| kubectl apply --dry-run=server --validate=strict -f -");

        assertThat(controlPlane.shell(directory, render + secret).errors())
                .contains("--set-file snapshotMetadata.ca=");
        assertThat(controlPlane.shell(directory, render + ca).errors())
                .contains("needs snapshotMetadata.existingSecret");
    }

    @Test
    @Order(12)
    void theChartCanBeASubchart() throws Exception {
        Path parent = Files.createDirectories(directory.resolve("platform/charts")).getParent();
        Files.writeString(
                parent.resolve("Chart.yaml"),
                """
                apiVersion: v2
                name: platform
                version: 1.0.0
                dependencies: [{name: ashlar-csi, version: "*", alias: storage, condition: storage.enabled}]
                """);
        Files.writeString(
                parent.resolve("values.yaml"),
                "storage: {enabled: true, api: [a], existingSecret: s, storageClasses: {ashlar-xfs: false}}");
        assertThat(
                        shell(
                                """
                                cp *.tgz platform/charts
                                helm template platform --set storage.snapshotMetadata.enabled=true \
                                -a cbt.storage.k8s.io/v1beta1/SnapshotMetadataService -a snapshot.storage.k8s.io/v1/VolumeSnapshotClass
                                """))
                .contains("kind: DaemonSet", "is-default-class", "\"ashlar-iscsi\"")
                .doesNotContain("\"ashlar-xfs\"");
        assertThat(shell("helm template platform --set storage.enabled=false")).isBlank();
    }

    @Test
    @Order(13)
    void helmRemovesTheDriver() throws Exception {
        shell(Manual.find("`(helm uninstall .*?)`").getFirst());
        assertThat(kubectl.run("get -o name " + CLUSTER_KINDS)).doesNotContain("ashlar");
    }

    private static String shell(String commands) throws Exception {
        return controlPlane.shell(directory, commands).orThrow().output();
    }
}
