/** Reads the data of snapshots and writes that of imports, yielding to host I/O. */
@NullMarked
package io.ashlar.control.contents;

import org.jspecify.annotations.NullMarked;
