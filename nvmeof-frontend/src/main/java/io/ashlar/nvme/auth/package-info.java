/** Authentication of hosts: DH-HMAC-CHAP and TLS 1.3 with a pre-shared key. Does no I/O. */
@NullMarked
package io.ashlar.nvme.auth;

import org.jspecify.annotations.NullMarked;
