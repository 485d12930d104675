/** What a node puts into a support bundle. */
@NullMarked
package io.ashlar.node.support;

import org.jspecify.annotations.NullMarked;
