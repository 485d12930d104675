/** The state and the commands of backup repositories, policies and restores. */
@NullMarked
package io.ashlar.metadata.backups;

import org.jspecify.annotations.NullMarked;
