package io.ashlar.cli.setup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ashlar.api.Schemas;
import io.ashlar.security.CertificateAuthority;
import io.ashlar.security.Pem;
import java.security.KeyPair;
import java.time.Instant;
import java.util.UUID;
import org.junit.jupiter.api.Test;

/** A server cannot start without the CA's key, so credentials that lack it are not written. */
class EnrollmentTest {
    @Test
    void onlyAWitnessAcceptsCredentialsWithoutTheKeyOfTheCa() {
        String certificate =
                Pem.of(CertificateAuthority.create(new UUID(3, 4), Instant.now()).certificate());
        var joined = new Schemas.Joined(certificate, certificate, "", null);
        KeyPair keys = CertificateAuthority.newKeyPair();

        assertThat(Enrollment.result(joined, keys, true).files().caKey()).isEmpty();
        assertThatThrownBy(() -> Enrollment.result(joined, keys, false))
                .hasMessageContainingAll("registered as a witness", "--witness");
    }
}
