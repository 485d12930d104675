package io.ashlar.common.crypt;

import io.ashlar.common.data.Payload;

/**
 * A secret encrypted with a cluster key, safe to store and send. Sealing the same secret twice
 * gives different results.
 *
 * @param key the cluster key that opens it
 * @param box nonce, ciphertext and tag
 */
public record Sealed(KeyId key, Payload box) {}
