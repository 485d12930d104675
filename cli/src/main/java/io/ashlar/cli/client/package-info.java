/** The client of the admin API, and the choice of nodes and credentials. */
@NullMarked
package io.ashlar.cli.client;

import org.jspecify.annotations.NullMarked;
