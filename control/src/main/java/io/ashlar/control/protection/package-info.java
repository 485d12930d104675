/** Summarizes a volume's snapshots, backups and mirror. */
@NullMarked
package io.ashlar.control.protection;

import org.jspecify.annotations.NullMarked;
