/** The commands for backups of volumes, restores and live imports. */
@NullMarked
package io.ashlar.cli.backup;

import org.jspecify.annotations.NullMarked;
