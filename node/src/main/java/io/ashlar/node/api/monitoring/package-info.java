/** Handlers for health, metrics, capacity, statistics, scrubs and support bundles. */
@NullMarked
package io.ashlar.node.api.monitoring;

import org.jspecify.annotations.NullMarked;
