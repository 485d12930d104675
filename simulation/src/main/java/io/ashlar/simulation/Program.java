package io.ashlar.simulation;

/** The software that a run's nodes execute. */
public enum Program {
    /** The production placement groups, driven by simulated owners. */
    GROUPS,
    /** The production groups and volumes, driven by simulated hosts. */
    VOLUMES;

    /** As the command line names it. */
    public String word() {
        return name().toLowerCase(java.util.Locale.ROOT);
    }
}
