/** Upgrades of a development cluster, and the check of logs across releases. */
package io.ashlar.systemtests.upgrade;
