/**
 * The consensus engine, built on Apache Ratis (docs/adr/0001). No Ratis type leaves this package.
 */
@NullMarked
package io.ashlar.metadata.ratis;

import org.jspecify.annotations.NullMarked;
