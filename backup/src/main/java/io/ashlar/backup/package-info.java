/**
 * Backup repositories (docs/dev/backup-format.md, ADR 39). Start at {@code Repository}; {@code
 * BackupWriter} makes a backup, {@code History} publishes it, {@code Catalog} finds one, {@code
 * BackupImage} reads one, and {@code Pruner} frees space. All calls block, and report failures as
 * {@code StorageException}.
 */
@NullMarked
package io.ashlar.backup;

import org.jspecify.annotations.NullMarked;
