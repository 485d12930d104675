/**
 * A node's startup and shutdown: preflight checks, registration, bootstrap and the wiring of its
 * components. Start with {@link io.ashlar.node.startup.NodeProcess} and {@link
 * io.ashlar.node.startup.NodeAssembly}.
 */
@NullMarked
package io.ashlar.node.startup;

import org.jspecify.annotations.NullMarked;
