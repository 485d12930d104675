package io.ashlar.backup.format;

/** A record in a pack; {@code length} includes its length field and its tag. */
public record Location(ObjectId pack, int offset, int length) {
    /** Its length makes a page's live bytes in that pack the count of such slices. */
    public static final Location UNREADABLE = new Location(ObjectId.UNREADABLE, 0, 1);
}
