/** Export and import of volumes: streams, raw files, disk images and OVAs. */
@NullMarked
package io.ashlar.cli.transfer;

import org.jspecify.annotations.NullMarked;
