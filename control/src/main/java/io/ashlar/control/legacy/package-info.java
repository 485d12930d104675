/** Reads what older format versions have left in the control state. It changes nothing. */
@NullMarked
package io.ashlar.control.legacy;

import org.jspecify.annotations.NullMarked;
