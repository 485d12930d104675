/**
 * The cluster's certificate authority, the nodes' certificates, and the format of tokens
 * (docs/security.md). The cryptography is the JDK's; Bouncy Castle builds certificates.
 *
 * <p>Start at {@link io.ashlar.security.NodeCredentials}, which a node presents, and {@link
 * io.ashlar.security.ClusterTrust}, which checks what others present.
 */
@NullMarked
package io.ashlar.security;

import org.jspecify.annotations.NullMarked;
