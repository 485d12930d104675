/**
 * Runs backup policies, and reads the external bases of volumes (ADR 39, ADR 40). {@code
 * BackupScheduler} assigns tasks on the Raft leader, and {@code BackupWorkers} runs those of this
 * node. Calls to a repository can hang, so they run on platform threads of their own.
 */
@NullMarked
package io.ashlar.node.backup;

import org.jspecify.annotations.NullMarked;
