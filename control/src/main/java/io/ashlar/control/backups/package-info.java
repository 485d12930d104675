/** Backup repositories, policies and restores (ADR 39 and 40). Start at {@code BackupScheduler}. */
@NullMarked
package io.ashlar.control.backups;

import org.jspecify.annotations.NullMarked;
