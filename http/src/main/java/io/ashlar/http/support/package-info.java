/** A node's part of a support bundle. */
@NullMarked
package io.ashlar.http.support;

import org.jspecify.annotations.NullMarked;
