/** Connections to servers outside the cluster. */
@NullMarked
package io.ashlar.common.net;

import org.jspecify.annotations.NullMarked;
