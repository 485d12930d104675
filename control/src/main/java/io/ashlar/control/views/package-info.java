/** Converts the control state and the nodes' reports to API objects. */
@NullMarked
package io.ashlar.control.views;

import org.jspecify.annotations.NullMarked;
