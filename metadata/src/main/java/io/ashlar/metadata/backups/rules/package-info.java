/** What the commands for backup repositories, policies and restores do. */
@NullMarked
package io.ashlar.metadata.backups.rules;

import org.jspecify.annotations.NullMarked;
