/** Backups, restores and live imports, with a real S3 server, qemu-nbd and real clusters. */
package io.ashlar.systemtests.backup;
