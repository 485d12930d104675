/** Connections, queues and controllers as state machines without I/O. */
@NullMarked
package io.ashlar.nvme.controller;

import org.jspecify.annotations.NullMarked;
