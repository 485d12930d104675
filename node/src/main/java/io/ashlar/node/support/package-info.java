/** A node's part of a support bundle. */
@NullMarked
package io.ashlar.node.support;

import org.jspecify.annotations.NullMarked;
