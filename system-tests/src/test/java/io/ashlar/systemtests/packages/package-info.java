/** Builds the packages that tests install: of this tree, or of a release. */
package io.ashlar.systemtests.packages;
