package io.ashlar.metadata.engine;

/** The engine could not start, or an operation failed or timed out. */
public sealed class EngineException extends RuntimeException {
    /** The node's log is missing or damaged, so it must rejoin, or be recovered. */
    public static final class LostLog extends EngineException {
        public LostLog(String message) {
            super(message);
        }
    }

    public EngineException(String message) {
        super(message);
    }

    public EngineException(String message, Throwable cause) {
        super(message, cause);
    }
}
