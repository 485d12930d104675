/** The records and encodings of docs/dev/backup-format.md. Nothing here does I/O. */
@NullMarked
package io.ashlar.backup.format;

import org.jspecify.annotations.NullMarked;
