package io.ashlar.metadata.hosts;

import java.util.Comparator;
import java.util.function.UnaryOperator;

/**
 * Whom a volume is mapped to.
 *
 * @param name of the host or host group; empty for {@link #ANY_HOST}
 */
public record MappingTarget(Kind kind, String name) implements Comparable<MappingTarget> {
    public static final MappingTarget ANY_HOST = new MappingTarget(Kind.ANY_HOST, "");

    private static final Comparator<MappingTarget> ORDER =
            Comparator.comparing(MappingTarget::kind).thenComparing(MappingTarget::name);

    /** The kinds of target. */
    public enum Kind {
        HOST,
        GROUP,
        ANY_HOST
    }

    public static MappingTarget host(String name) {
        return new MappingTarget(Kind.HOST, name);
    }

    public static MappingTarget group(String name) {
        return new MappingTarget(Kind.GROUP, name);
    }

    /** The group that a host's mapping comes from, or else the host. */
    public static MappingTarget of(Mapping mapping) {
        return mapping.group().isPresent() ? group(mapping.group().get()) : host(mapping.host());
    }

    /** A group's target under another name; any other is returned unchanged. */
    public MappingTarget renamed(UnaryOperator<String> rename) {
        return kind == Kind.GROUP ? group(rename.apply(name)) : this;
    }

    @Override
    public int compareTo(MappingTarget other) {
        return ORDER.compare(this, other);
    }

    @Override
    public String toString() {
        return switch (kind) {
            case HOST -> "host " + name;
            case GROUP -> "host group " + name;
            case ANY_HOST -> "every host";
        };
    }
}
