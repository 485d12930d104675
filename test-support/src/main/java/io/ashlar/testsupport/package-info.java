/**
 * Shared by the tests of both front ends: fuzzing (start at {@link
 * io.ashlar.testsupport.FuzzTarget}), and a shard that a test drives. Not part of the product.
 */
@NullMarked
package io.ashlar.testsupport;

import org.jspecify.annotations.NullMarked;
