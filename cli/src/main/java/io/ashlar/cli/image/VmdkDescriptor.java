package io.ashlar.cli.image;

import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The text that describes a VMDK (VMware Virtual Disk Format 5.0, "The Descriptor File"). */
public record VmdkDescriptor(String text) {
    private static final Pattern PARENT =
            Pattern.compile("(?im)^ *parentCID *= *+(?!ffffffff)\\p{XDigit}");
    private static final Pattern EXTENT =
            Pattern.compile(
                    "RW +(\\d{1,15}) +(FLAT|VMFS|SPARSE) +\"([^\"]+)\"(?: +(\\d{1,15}))?.*");
    private static final Pattern OTHER_LINE = Pattern.compile("(?s)|#.*|[\\w.]+ *=.*");

    /**
     * @param offset of a flat extent in its file, in sectors
     */
    record Extent(long sectors, boolean isSparse, String name, long offset) {}

    /** Whether the image has only the changes to another. */
    public boolean hasParent() {
        return PARENT.matcher(text).find();
    }

    /** Whether the text has the disk database, which follows the extents. */
    boolean hasDatabase() {
        return lines().stream().anyMatch(line -> line.startsWith("ddb."));
    }

    /** Throws at a line that is not understood, because QEMU would skip it. */
    List<Extent> extents(ImageFile file) throws DamagedImageException {
        List<Extent> extents = new ArrayList<>();
        List<String> lines = lines();
        for (int i = 0; i < lines.size(); i++) {
            Matcher extent = EXTENT.matcher(lines.get(i));
            if (extent.matches()) {
                extents.add(
                        new Extent(
                                Long.parseLong(extent.group(1)),
                                extent.group(2).equals("SPARSE"),
                                extent.group(3),
                                extent.group(4) == null ? 0 : Long.parseLong(extent.group(4))));
            } else if (!OTHER_LINE.matcher(lines.get(i)).matches()) {
                throw file.damaged(
                        "line " + (i + 1) + " is neither a setting nor a flat or sparse extent");
            }
        }
        return extents;
    }

    /** QEMU reads up to the first NUL. */
    private List<String> lines() {
        int end = text.indexOf('\0');
        return (end < 0 ? text : text.substring(0, end))
                .replace("\uFEFF", "")
                .lines()
                .map(String::strip)
                .toList();
    }
}
