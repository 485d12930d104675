package io.ashlar.replication.group.replica;

import io.ashlar.replication.group.shared.ChangeBudget;
import java.util.function.BooleanSupplier;
import java.util.function.IntSupplier;

/**
 * The conditions under which a replica keeps its {@link ChangeRecord}.
 *
 * @param isNeeded whether entries that leave the log must enter the record
 * @param formatVersion the active one, in the group's view
 */
public record Recording(BooleanSupplier isNeeded, IntSupplier formatVersion, ChangeBudget budget) {}
