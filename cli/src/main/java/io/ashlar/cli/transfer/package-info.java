/** Export and import of volumes: streams, raw files and disk images. */
@NullMarked
package io.ashlar.cli.transfer;

import org.jspecify.annotations.NullMarked;
