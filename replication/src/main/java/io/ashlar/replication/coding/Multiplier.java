package io.ashlar.replication.coding;

import io.ashlar.common.data.Payload;

/** The inner loop of a Reed-Solomon code. Thread-safe. */
interface Multiplier {
    /**
     * Adds the product of a factor and each byte of the source to a sum of the same length, which
     * is whole blocks.
     */
    void multiplyAdd(int factor, Payload source, byte[] sum);
}
