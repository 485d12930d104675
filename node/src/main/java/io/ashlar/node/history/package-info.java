/** The files of a node's history of I/O and capacity (ADR 49). Start at {@code HistoryStore}. */
@NullMarked
package io.ashlar.node.history;

import org.jspecify.annotations.NullMarked;
