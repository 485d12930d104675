/** What all operations share: the control state, the caller, errors, and the local node. */
@NullMarked
package io.ashlar.control.core;

import org.jspecify.annotations.NullMarked;
