/**
 * Compares Ashlar with other stores: each runs on loopback under the same initiator. {@code
 * benchmarks/peers} and {@code benchmarks/guard} run these sources as they are.
 */
@NullMarked
package io.ashlar.benchmarks.peers;

import org.jspecify.annotations.NullMarked;
