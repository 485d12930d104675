/**
 * Checks that disk images are whole, which qemu-img does not: it reads zeros beyond the end of a
 * file, and where a table has lost its entries. Start at {@link io.ashlar.cli.image.ImageLayout}.
 */
@NullMarked
package io.ashlar.cli.image;

import org.jspecify.annotations.NullMarked;
