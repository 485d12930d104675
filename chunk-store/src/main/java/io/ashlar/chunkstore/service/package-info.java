/** Opens devices: the entry point for the node. */
@NullMarked
package io.ashlar.chunkstore.service;

import org.jspecify.annotations.NullMarked;
