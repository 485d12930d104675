/** The libvirt and OVA recipes of docs/virtual-machines.md, against real clusters. */
package io.ashlar.systemtests.libvirt;
