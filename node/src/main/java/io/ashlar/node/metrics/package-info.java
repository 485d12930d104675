/** The node's and the volumes' Prometheus metrics. */
@NullMarked
package io.ashlar.node.metrics;

import org.jspecify.annotations.NullMarked;
