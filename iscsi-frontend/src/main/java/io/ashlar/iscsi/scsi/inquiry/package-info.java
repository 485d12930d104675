/**
 * The commands that describe and configure a unit: INQUIRY with its VPD pages, mode and log pages,
 * diagnostics, and target port groups.
 */
@NullMarked
package io.ashlar.iscsi.scsi.inquiry;

import org.jspecify.annotations.NullMarked;
