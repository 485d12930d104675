package io.ashlar.replication.group.replica;

import io.ashlar.replication.group.shared.ChangeBudget;
import java.util.function.BooleanSupplier;

/**
 * The conditions under which a replica keeps its {@link ChangeRecord}.
 *
 * @param isNeeded whether entries that leave the log must enter the record
 * @param isFormat6 whether format version 6 is active, in the group's view
 */
public record Recording(BooleanSupplier isNeeded, BooleanSupplier isFormat6, ChangeBudget budget) {}
