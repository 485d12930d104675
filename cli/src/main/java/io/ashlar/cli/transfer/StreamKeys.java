package io.ashlar.cli.transfer;

import io.ashlar.api.Api;
import io.ashlar.api.Schemas;
import io.ashlar.cli.client.ClusterClient;
import io.ashlar.common.crypt.KeyId;
import io.ashlar.common.crypt.Sealed;
import io.ashlar.common.crypt.Secret;
import io.ashlar.common.crypt.StreamKey;
import io.ashlar.common.data.Payload;
import java.util.Base64;

/**
 * Keys of encrypted streams. Nodes wrap and unwrap them, because only nodes have the cluster keys.
 */
public final class StreamKeys {
    private StreamKeys() {}

    public static StreamKey create(ClusterClient client) {
        Schemas.StreamKey made = client.call(Api.makeStreamKey());
        KeyId id = new KeyId(Long.parseUnsignedLong(made.key(), 16));
        Payload box = Payload.of(Base64.getDecoder().decode(made.sealed()));
        return new StreamKey(secret(made), new Sealed(id, box));
    }

    /**
     * @throws io.ashlar.cli.common.CliException naming the cluster key, if the node lacks it
     */
    public static Secret open(ClusterClient client, Sealed sealed) {
        var request =
                new Schemas.OpenStreamKey(
                        sealed.key().toString(),
                        Base64.getEncoder().encodeToString(sealed.box().toByteArray()));
        return secret(client.call(Api.openStreamKey(request)));
    }

    private static Secret secret(Schemas.StreamKey answer) {
        return Secret.of(Base64.getDecoder().decode(answer.secret()));
    }
}
