package io.ashlar.iscsi.scsi.task;

/** An invalid CDB or parameter list. The command ends with CHECK CONDITION. */
public final class Refusal extends Exception {
    private static final long serialVersionUID = 1;
    private final transient Sense sense;

    public Refusal(Sense sense) {
        super(sense.toString(), null, false, false);
        this.sense = sense;
    }

    public Sense sense() {
        return sense;
    }
}
