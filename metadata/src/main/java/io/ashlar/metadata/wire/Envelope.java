package io.ashlar.metadata.wire;

import io.ashlar.metadata.model.Command;
import java.util.UUID;

/**
 * A command with the identifiers that ensure it is applied at most once. @param client the random
 * id of the client's process
 *
 * @param sequence of the command within the client, from 1; a repeat has the same
 * @param settledBelow the client waits for no outcome of sequences below this one any more, and
 *     will not repeat them; at most {@code sequence}
 * @param viewIndex log index of the client's view when it took the sequence
 * @param command what to apply
 */
public record Envelope(
        UUID client, long sequence, long settledBelow, long viewIndex, Command command) {}
