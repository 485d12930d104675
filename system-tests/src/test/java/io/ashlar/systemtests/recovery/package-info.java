/** The procedures of docs/recovery.md. */
package io.ashlar.systemtests.recovery;
