/**
 * The SCSI command set, SPC-4 and SBC-3, for volumes. It does no I/O itself. {@link
 * io.ashlar.iscsi.scsi.ScsiNexus} accepts a command, and {@code CommandTable} maps it to a handler
 * in {@code block} (data), {@code inquiry} (description and settings), {@code copy} or {@code
 * reservation}. All of them depend on {@code task}.
 */
@NullMarked
package io.ashlar.iscsi.scsi;

import org.jspecify.annotations.NullMarked;
