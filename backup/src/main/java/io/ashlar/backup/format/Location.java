package io.ashlar.backup.format;

/** A record in a pack; {@code length} includes its length field and its tag. */
public record Location(ObjectId pack, int offset, int length) {}
