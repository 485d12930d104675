/** Compares Ashlar with other stores: each runs on loopback under the same initiator. */
@NullMarked
package io.ashlar.benchmarks.peers;

import org.jspecify.annotations.NullMarked;
