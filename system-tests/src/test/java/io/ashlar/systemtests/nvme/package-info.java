/** A small NVMe/TCP host, written from the specification. */
package io.ashlar.systemtests.nvme;
