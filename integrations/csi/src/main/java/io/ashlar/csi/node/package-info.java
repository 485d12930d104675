/**
 * The CSI node service. It keeps nothing in memory that a restart would lose. Start at {@code
 * NodeService}.
 */
@NullMarked
package io.ashlar.csi.node;

import org.jspecify.annotations.NullMarked;
