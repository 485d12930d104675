/** Mirrors between two secure clusters. */
package io.ashlar.systemtests.mirror;
