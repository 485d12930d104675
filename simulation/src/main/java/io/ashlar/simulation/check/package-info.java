/** The checkers: the history of every register, and the contents of the disks at each instant. */
@NullMarked
package io.ashlar.simulation.check;

import org.jspecify.annotations.NullMarked;
