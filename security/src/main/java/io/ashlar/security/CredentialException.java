package io.ashlar.security;

/** A key, certificate or token is unusable. The message reads "problem; remedy". */
public final class CredentialException extends RuntimeException {
    private final String problem;

    public CredentialException(String problem) {
        super(problem);
        this.problem = problem;
    }

    @Override
    public String getMessage() {
        return problem;
    }
}
