package io.ashlar.metadata.access;

import java.util.Arrays;
import java.util.Locale;
import java.util.Optional;

/** What an API token may do. Each role includes those before it. */
public enum Role {
    VIEWER,
    OPERATOR,
    ADMIN;

    public static Optional<Role> named(String name) {
        return Arrays.stream(values()).filter(role -> role.label().equals(name)).findFirst();
    }

    public String label() {
        return name().toLowerCase(Locale.ROOT);
    }

    public boolean includes(Role other) {
        return compareTo(other) >= 0;
    }
}
