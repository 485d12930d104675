package io.ashlar.codegen;

import java.util.Locale;

/** Why no codec can be derived. It is reported as a compiler error. */
final class Mismatch extends RuntimeException {
    Mismatch(String format, Object... arguments) {
        super(String.format(Locale.ROOT, format, arguments));
    }
}
