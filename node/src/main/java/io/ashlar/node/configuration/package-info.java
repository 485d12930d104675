/** Parses and validates the node's configuration file. */
@NullMarked
package io.ashlar.node.configuration;

import org.jspecify.annotations.NullMarked;
