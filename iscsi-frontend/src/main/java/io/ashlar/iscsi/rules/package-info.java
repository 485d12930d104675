/** The protocol rules of sessions, which mutants replace. */
@NullMarked
package io.ashlar.iscsi.rules;

import org.jspecify.annotations.NullMarked;
