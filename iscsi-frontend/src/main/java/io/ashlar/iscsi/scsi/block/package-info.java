/**
 * The commands that read, write, compare, verify and unmap blocks, and report their provisioning.
 */
@NullMarked
package io.ashlar.iscsi.scsi.block;

import org.jspecify.annotations.NullMarked;
