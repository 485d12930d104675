/**
 * The data sets of {@code ReleasedDataIT}: stopped clusters and backup repositories that releases
 * have written. Start at {@code DataSet}; {@code Generator} says what a set contains.
 */
package io.ashlar.systemtests.released;
