/** Wires a node's replication: the entry point for the node and the simulation. */
@NullMarked
package io.ashlar.replication.service;

import org.jspecify.annotations.NullMarked;
