/** State exports, the rejoin of a node, and recovery from a lost majority. */
@NullMarked
package io.ashlar.node.recovery;

import org.jspecify.annotations.NullMarked;
