/** The operations that users name, as typed methods. {@code ControlPlane} lists them. */
@NullMarked
package io.ashlar.control;

import org.jspecify.annotations.NullMarked;
