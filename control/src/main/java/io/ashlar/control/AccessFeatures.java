package io.ashlar.control;

import io.ashlar.control.access.Authenticator;
import io.ashlar.control.access.JoinOperations;
import io.ashlar.control.access.JoinTokenOperations;
import io.ashlar.control.access.JoinTokens;
import io.ashlar.control.access.KeyOperations;
import io.ashlar.control.access.LockOperations;
import io.ashlar.control.access.PeerAuthenticator;
import io.ashlar.control.access.SsoOperations;
import io.ashlar.control.access.TokenOperations;
import io.ashlar.control.access.WitnessCertificates;
import io.ashlar.control.cluster.ClusterOperations;
import io.ashlar.control.core.ApiSecurity;
import io.ashlar.control.core.ControlAccess;
import io.ashlar.control.core.Peers;
import io.ashlar.control.projects.ProjectOperations;
import java.util.Optional;

/** Authentication, joins, cluster keys, locks and projects. */
public final class AccessFeatures {
    public final Optional<Authenticator> authenticator;
    public final PeerAuthenticator peerAuthenticator;
    public final KeyOperations keys;
    public final TokenOperations tokens;
    public final JoinTokenOperations joinTokens;
    public final JoinOperations joins;
    public final WitnessCertificates witnessCertificates;
    public final SsoOperations sso;
    public final LockOperations locks;
    public final ProjectOperations projects;

    AccessFeatures(
            ControlAccess control,
            LocalNode local,
            Peers peers,
            Optional<ApiSecurity> security,
            ClusterOperations cluster) {

        var issued = new JoinTokens(local.id(), control, control.env()::now);
        authenticator = security.map(secure -> new Authenticator(secure, control, issued));
        peerAuthenticator = new PeerAuthenticator(control);
        keys = new KeyOperations(control, cluster, local.id(), local.keys());
        tokens = new TokenOperations(control, security);
        joinTokens = new JoinTokenOperations(control, local.id(), peers, security, issued);
        joins = new JoinOperations(control, local.id(), local.raft(), security, issued);
        witnessCertificates = new WitnessCertificates(control, security);
        sso = new SsoOperations(control, local.id(), security, keys, local.keys());
        locks = new LockOperations(control, local.id(), security.isPresent());
        projects = new ProjectOperations(control);
    }
}
