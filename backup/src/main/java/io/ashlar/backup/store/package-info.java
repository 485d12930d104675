/** Named, immutable objects in a directory or under an S3 prefix. Start at {@code ObjectStore}. */
@NullMarked
package io.ashlar.backup.store;

import org.jspecify.annotations.NullMarked;
