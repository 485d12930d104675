/** The HTTP connections for the data of imports and exports. */
@NullMarked
package io.ashlar.cli.transport;

import org.jspecify.annotations.NullMarked;
