package io.ashlar.cli.transfer;

import io.ashlar.api.ClusterSchemas;
import io.ashlar.cli.client.ApiClient;
import io.ashlar.cli.client.Views;
import io.ashlar.common.Payload;
import io.ashlar.common.Secret;
import io.ashlar.common.crypt.KeyId;
import io.ashlar.common.crypt.Sealed;
import io.ashlar.common.crypt.StreamKey;
import java.util.Base64;

/**
 * Keys of encrypted streams. Nodes wrap and unwrap them, because only nodes have the cluster keys.
 */
final class StreamKeys {
    private StreamKeys() {}

    static StreamKey create(ApiClient client) {
        ClusterSchemas.StreamKey made =
                Views.of(
                        client.change("POST", "/v1/stream-keys", null),
                        ClusterSchemas.StreamKey.class);
        KeyId id = new KeyId(Long.parseUnsignedLong(made.key(), 16));
        Payload box = Payload.of(Base64.getDecoder().decode(made.sealed()));
        return new StreamKey(secret(made), new Sealed(id, box));
    }

    /**
     * @throws io.ashlar.cli.common.CliException naming the cluster key, if the node lacks it
     */
    static Secret open(ApiClient client, Sealed sealed) {
        var request =
                new ClusterSchemas.OpenStreamKey(
                        sealed.key().toString(),
                        Base64.getEncoder().encodeToString(sealed.box().toByteArray()));
        return secret(
                Views.of(
                        client.change("POST", "/v1/stream-keys/open", request),
                        ClusterSchemas.StreamKey.class));
    }

    private static Secret secret(ClusterSchemas.StreamKey answer) {
        return Secret.of(Base64.getDecoder().decode(answer.secret()));
    }
}
