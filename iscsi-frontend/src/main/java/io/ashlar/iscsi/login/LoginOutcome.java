package io.ashlar.iscsi.login;

import io.ashlar.common.data.Payload;
import io.ashlar.iscsi.pdu.LoginResponsePdu;
import io.ashlar.iscsi.pdu.LoginStatus;

/** The result of a login request. */
public sealed interface LoginOutcome {
    /** The login continues. */
    record Reply(LoginResponsePdu response, Payload text) implements LoginOutcome {}

    /** The login has failed. The connection is closed after the response. */
    record Refusal(LoginResponsePdu response, LoginStatus status, String reason)
            implements LoginOutcome {}

    /**
     * Negotiation is complete. The response is sent once the session is established, or has added
     * the connection.
     *
     * @param response the final response, without the session's TSIH and command window
     */
    record Established(
            LoginIdentity identity,
            SessionParameters parameters,
            LoginResponsePdu response,
            Payload text)
            implements LoginOutcome {}
}
