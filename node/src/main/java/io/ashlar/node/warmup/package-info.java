/**
 * Runs the data path against a scratch cluster, so that it is compiled before the node joins its
 * groups (ADR 44). Start at {@link io.ashlar.node.warmup.WarmUp}.
 */
@NullMarked
package io.ashlar.node.warmup;

import org.jspecify.annotations.NullMarked;
