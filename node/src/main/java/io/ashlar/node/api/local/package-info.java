/** The interfaces through which handlers reach the node that they run in. */
@NullMarked
package io.ashlar.node.api.local;

import org.jspecify.annotations.NullMarked;
