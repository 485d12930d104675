/** Setting up and starting a node on this machine: cluster init, node join and node run. */
@NullMarked
package io.ashlar.cli.setup;

import org.jspecify.annotations.NullMarked;
