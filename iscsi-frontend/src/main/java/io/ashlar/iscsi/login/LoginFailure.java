package io.ashlar.iscsi.login;

import io.ashlar.iscsi.pdu.LoginStatus;

/** Why a login is rejected. The reason never contains anything that could be a secret. */
final class LoginFailure extends Exception {
    private static final long serialVersionUID = 1;

    final LoginStatus status;
    final String reason;

    LoginFailure(LoginStatus status, String reason) {
        super(reason, null, false, false);
        this.status = status;
        this.reason = reason;
    }

    /** A violation of the protocol by the initiator. */
    static LoginFailure initiatorError(String reason) {
        return new LoginFailure(LoginStatus.INITIATOR_ERROR, reason);
    }
}
