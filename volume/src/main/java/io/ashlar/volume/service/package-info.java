/** Wires a node's volume service: the entry point for the node and the simulation. */
@NullMarked
package io.ashlar.volume.service;

import org.jspecify.annotations.NullMarked;
