/**
 * The Raft leader's automatic actions: {@link io.ashlar.metadata.healing.ControlLoop} moves
 * replicas and volumes when nodes come and go, and {@link io.ashlar.metadata.healing.VoterLoop}
 * moves votes. The decisions are made by pure classes in this package.
 */
@NullMarked
package io.ashlar.metadata.healing;

import org.jspecify.annotations.NullMarked;
