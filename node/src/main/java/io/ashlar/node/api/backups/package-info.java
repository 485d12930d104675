/** Requests about backup repositories, policies, restores and live imports. */
@NullMarked
package io.ashlar.node.api.backups;

import org.jspecify.annotations.NullMarked;
