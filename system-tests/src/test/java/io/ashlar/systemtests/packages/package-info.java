/** Builds the packages that tests install: of this tree, of a release, or with newer formats. */
package io.ashlar.systemtests.packages;
