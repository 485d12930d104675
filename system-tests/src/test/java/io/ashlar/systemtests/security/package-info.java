/** Secure clusters, set up with the commands of docs/security.md. */
package io.ashlar.systemtests.security;
