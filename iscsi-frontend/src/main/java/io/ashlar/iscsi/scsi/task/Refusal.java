package io.ashlar.iscsi.scsi.task;

/** An invalid parameter list. */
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
