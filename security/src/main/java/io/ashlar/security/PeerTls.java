package io.ashlar.security;

import javax.net.ssl.X509ExtendedKeyManager;

/**
 * What a transport needs for mutual TLS with other nodes.
 *
 * @param keys presents this node's current certificate
 * @param trust accepts every valid certificate of the cluster's CA
 * @param membership is asked after the handshake, so that a refused node can be told why, and again
 *     while the connection is in use
 */
public record PeerTls(X509ExtendedKeyManager keys, ClusterTrust trust, Membership membership) {}
