package io.ashlar.iscsi.scsi.task;

/** Codes of a volume's designators, SPC-4 section 7.8.6. */
public final class Designators {
    /** Code set. */
    public static final int BINARY = 1;

    public static final int TYPE_NAA = 3;

    private Designators() {}
}
