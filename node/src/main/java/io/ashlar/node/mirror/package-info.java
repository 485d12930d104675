/** The workers that keep mirrors up to date, and their link to the peer. */
@NullMarked
package io.ashlar.node.mirror;

import org.jspecify.annotations.NullMarked;
