/**
 * Replica placement: {@link io.ashlar.metadata.planning.Planner}, with its rendezvous hashing,
 * quotas and slot filling.
 */
@NullMarked
package io.ashlar.metadata.planning;

import org.jspecify.annotations.NullMarked;
