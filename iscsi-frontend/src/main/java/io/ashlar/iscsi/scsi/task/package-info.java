/**
 * Shared by all commands: the {@link io.ashlar.iscsi.scsi.task.ScsiTask}, the logical unit, the I_T
 * nexus, status and sense data.
 */
@NullMarked
package io.ashlar.iscsi.scsi.task;

import org.jspecify.annotations.NullMarked;
