/**
 * Reports which volumes this node's hosts use, and the evidence that they have dropped them
 * (docs/dev/protocol.md, "Stale views"). Start at {@link io.ashlar.volume.views.ViewReporter}.
 */
@NullMarked
package io.ashlar.volume.views;

import org.jspecify.annotations.NullMarked;
