package io.ashlar.api;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.Certificate;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManager;
import javax.net.ssl.TrustManagerFactory;

/** What an {@link ApiClient} trusts. */
public final class TlsContexts {
    private TlsContexts() {}

    /** For an open cluster. Loading the JDK's CA list would take longer than the requests. */
    public static SSLContext none() {
        try {
            return of(new TrustManager[0]);
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException(e); // every JDK has TLS
        }
    }

    /** Trusts the certificates in this PEM text. */
    public static SSLContext trusting(byte[] pem) throws GeneralSecurityException, IOException {
        KeyStore store = KeyStore.getInstance(KeyStore.getDefaultType());
        store.load(null, null);
        for (Certificate each :
                CertificateFactory.getInstance("X.509")
                        .generateCertificates(new ByteArrayInputStream(pem))) {
            store.setCertificateEntry("ca" + store.size(), each);
        }
        if (store.size() == 0) {
            throw new CertificateException("the file is empty");
        }
        var trust = TrustManagerFactory.getInstance("PKIX");
        trust.init(store);
        return of(trust.getTrustManagers());
    }

    private static SSLContext of(TrustManager[] trust) throws GeneralSecurityException {
        SSLContext context = SSLContext.getInstance("TLS");
        context.init(null, trust, null);
        return context;
    }
}
