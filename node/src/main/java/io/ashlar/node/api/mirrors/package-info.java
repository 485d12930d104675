/** Requests about mirrors, from operators and from peers. */
@NullMarked
package io.ashlar.node.api.mirrors;

import org.jspecify.annotations.NullMarked;
