package io.ashlar.csi.kubernetes;

import io.ashlar.api.Request;
import io.ashlar.api.Response;
import io.ashlar.common.PrintableText;
import io.ashlar.csi.cluster.Credentials;
import io.ashlar.csi.rpc.CsiException;
import io.grpc.Status.Code;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;

/** Requests to the API server with the pod's service account. Thread-safe. */
public final class KubernetesApi {
    /**
     * There is no other server to try, and a TLS handshake is slow on a worker without spare CPU.
     */
    private static final Duration TIMEOUT = Duration.ofMinutes(1);

    private static final long RESPONSE_BYTES_MAX = 32 << 20;

    private final URI server;
    private final Credentials credentials;

    /**
     * @param account the directory with the service account's token and CA
     */
    public KubernetesApi(URI server, Path account) {
        this.server = server;
        credentials = new Credentials(account.resolve("ca.crt"), account.resolve("token"), TIMEOUT);
    }

    /** The address that the kubelet gives to each pod. */
    public static URI serverIn(Map<String, String> environment) {
        String host = environment.get("KUBERNETES_SERVICE_HOST");
        if (host == null) {
            throw CsiException.failedPrecondition(
                    "KUBERNETES_SERVICE_HOST is not set; pass --kubernetes-api");
        }
        return URI.create(
                "https://%s:%s"
                        .formatted(
                                host.contains(":") ? "[" + host + "]" : host,
                                environment.getOrDefault("KUBERNETES_SERVICE_PORT", "443")));
    }

    JsonNode get(String path) {
        return send("GET", path, null, 200).as(JsonNode.class);
    }

    /** Succeeds if the object exists already. */
    void create(String path, Object object) {
        send("POST", path, object, 409);
    }

    /** Succeeds if the object does not exist. */
    void delete(String path) {
        send("DELETE", path, null, 404);
    }

    private Response send(String method, String path, @Nullable Object body, int acceptedStatus) {
        var request = new Request(method, path, body, TIMEOUT).token(credentials.token());
        Response response;
        try {
            response = credentials.client().send(server, request, TIMEOUT, RESPONSE_BYTES_MAX);
        } catch (IOException e) {
            throw new CsiException(
                    Code.UNAVAILABLE,
                    "cannot reach Kubernetes at %s (%s); check the network, or set the chart's kubernetesApi",
                    server,
                    CsiException.describe(e));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new CsiException(Code.CANCELLED, "the driver is stopping");
        }
        if (!response.isSuccess() && response.status() != acceptedStatus) {
            throw new CsiException(
                    Code.UNAVAILABLE,
                    "Kubernetes answered %s %s with status %d (%s); check that all of the driver's manifests are applied",
                    method,
                    path,
                    response.status(),
                    reason(response));
        }
        return response;
    }

    private static String reason(Response response) {
        try {
            return PrintableText.escape(response.as(JsonNode.class).path("message").asString(""));
        } catch (JacksonException _) {
            return "no message";
        }
    }
}
