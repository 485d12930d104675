package io.ashlar.iscsi.scsi.copy;

import io.ashlar.iscsi.scsi.task.ITNexus;

/** An I_T nexus that tracks its copy operations. */
public interface CopyNexus extends ITNexus {
    CopyLog copies();
}
