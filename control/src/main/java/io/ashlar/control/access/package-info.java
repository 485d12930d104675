/** Authentication, API tokens, join tokens and cluster keys. */
@NullMarked
package io.ashlar.control.access;

import org.jspecify.annotations.NullMarked;
