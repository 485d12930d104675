/** Reading and writing local files. */
@NullMarked
package io.ashlar.common.files;

import org.jspecify.annotations.NullMarked;
