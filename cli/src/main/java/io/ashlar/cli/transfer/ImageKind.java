package io.ashlar.cli.transfer;

import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The image and container formats that an import recognizes by their contents, not by file name.
 */
enum ImageKind {
    QCOW2("a qcow2 image", Extraction.QEMU, "qcow2", 0, "QFI\u00FB\0\0\0\2", "QFI\u00FB\0\0\0\3"),
    QCOW("a qcow image", Extraction.QEMU, "qcow", 0, "QFI\u00FB\0\0\0\1"),
    QED("a QED image", Extraction.QEMU, "qed", 0, "QED\0"),
    VMDK("a VMDK image", Extraction.QEMU, "vmdk", 0, "KDMV", "# Disk DescriptorFile"),
    VHDX("a VHDX image", Extraction.QEMU, "vhdx", 0, "vhdxfile"),
    VHD("a VHD image", Extraction.QEMU, "vpc", 0, "conectix"),
    VDI("a VDI image", Extraction.QEMU, "vdi", 0x40, "\u007F\u0010\u00DA\u00BE"),
    PARALLELS(
            "a Parallels image",
            Extraction.QEMU,
            "parallels",
            0,
            "WithoutFreeSpace",
            "WithouFreSpacExt"),
    BOCHS("a Bochs image", Extraction.QEMU, "bochs", 0, "Bochs Virtual HD Image"),
    CLOOP("a cloop image", Extraction.QEMU, "cloop", 0, "#!/bin/sh\n#V2.0 Format\nmodprobe cloop"),
    DMG("a DMG image", Extraction.QEMU, "dmg", 0),
    GZIP("compressed", Extraction.FILTER, "gzip -dc", 0, "\u001F\u008B\b", "\u001F\u009D"),
    XZ("compressed", Extraction.FILTER, "xz -dc", 0, "\u00FD7zXZ\0"),
    /** LZMA has no magic number: match the usual properties, then an unknown or plausible size. */
    LZMA(
            "compressed",
            Extraction.FILTER,
            "xz -dc",
            0,
            "]\0\0??" + "\u00FF".repeat(8),
            "]\0\0????????\0\0\0"),
    /** Also matches the skippable frame that pzstd writes first. */
    ZSTD("compressed", Extraction.FILTER, "zstd -dc", 0, "(\u00B5/\u00FD", "?*M\u0018"),
    BZIP2("compressed", Extraction.FILTER, "bzip2 -dc", 0, "BZh?1AY&SY"),
    LZ4("compressed", Extraction.FILTER, "lz4 -dc", 0, "\u0004\"M\u0018"),
    LZIP("compressed", Extraction.FILTER, "lzip -dc", 0, "LZIP"),
    LZOP("compressed", Extraction.FILTER, "lzop -dc", 0, "\u0089LZO\0"),
    TAR("a tar archive", Extraction.ARCHIVE, "tar -xvkf", 0),
    /** Has no signature of its own: a tar archive whose members tell. */
    OVA("an OVA", Extraction.ARCHIVE, "tar -xvkf", 0),
    ZIP("a zip archive", Extraction.ARCHIVE, "unzip", 0, "PK\u0003\u0004"),
    SEVEN_ZIP("a 7z archive", Extraction.ARCHIVE, "7z x", 0, "7z\u00BC\u00AF\u0027\u001C"),
    RAR("a rar archive", Extraction.ARCHIVE, "unrar x", 0, "Rar!\u001A\u0007"),
    /** vmfsSparse and seSparse. */
    VMDK_DELTA(
            "the changes since a snapshot of ESXi",
            Extraction.NONE,
            "clone the disk with 'vmkfstools -i', and import the clone",
            0,
            "COWD",
            "\u00BE\u00BA\u00FE\u00CA\0\0\0\0"),
    VMA(
            "a backup archive of Proxmox VE",
            Extraction.NONE,
            "unpack it with 'vma extract', and import its raw files",
            0,
            "VMA\0"),
    RBD(
            "a stream of Ceph's rbd",
            Extraction.NONE,
            "import the output of 'rbd export' in its default format",
            0,
            "rbd diff v",
            "rbd image v"),
    ZFS(
            "a stream of 'zfs send'",
            Extraction.NONE,
            "import the zvol's block device",
            8,
            "\u00AC\u00CB\u00BA\u00F5\2\0\0\0"),
    /** Partclone, Android's sparse images, WIM and EWF. */
    OTHER_IMAGE(
            "an image of another program",
            Extraction.NONE,
            "convert it to raw data with that program",
            0,
            "partclone-image",
            ":\u00FF&\u00ED",
            "MSWIM\0\0\0",
            "EVF\t\r\n"),
    MARKUP("an HTML or XML document", Extraction.NONE, "download the image again", 0),
    OVF(
            "the OVF description of a virtual machine",
            Extraction.NONE,
            "import the disk files that it names",
            0);

    /** How the disk contents are extracted. */
    enum Extraction {
        /** {@code qemu-img} reads it. */
        QEMU,
        /** A decompressor writes them to a pipe. */
        FILTER,
        /** An archiver extracts files. */
        ARCHIVE,
        /** The file has no whole disk, or needs a program that is not at hand. */
        NONE
    }

    private static final String DMG_TRAILER = "koly";
    private static final int TRAILER_BYTES = 512;

    private static final int TEXT_BYTES_MAX = 4096;
    private static final Pattern OVF_ROOT = Pattern.compile("<(\\w+:)?Envelope\\b");
    private static final Pattern MARKUP_START =
            Pattern.compile("(?i)\\s*<(!doctype|!--|html|head|body|\\?xml|error)");

    private static final int TAR_BLOCK = 512;
    private static final int TAR_CHECKSUM = 148;
    private static final int TAR_CHECKSUM_END = TAR_CHECKSUM + 8;

    private final String description;
    private final Extraction extraction;
    private final String program;
    private final int offset;
    private final String[] signatures;

    /**
     * @param description completes "it is ..."
     * @param program the {@code qemu-img} format, the command that unpacks the file, or else the
     *     remedy
     * @param offset of the signature
     * @param signatures the signatures, one byte per character; a question mark matches any byte
     */
    ImageKind(
            String description,
            Extraction extraction,
            String program,
            int offset,
            String... signatures) {
        this.description = description;
        this.extraction = extraction;
        this.program = program;
        this.offset = offset;
        this.signatures = signatures;
    }

    /**
     * Null for raw data.
     *
     * @param end the last bytes, if available
     */
    static @Nullable ImageKind of(byte[] start, byte[] end) {
        for (ImageKind kind : values()) {
            for (String sign : kind.signatures) {
                if (hasSign(start, kind.offset, sign)) {
                    return kind;
                }
            }
        }
        String text = text(start, TEXT_BYTES_MAX);
        if (isVmdkDescriptor(text)) {
            return VMDK;
        }
        if (text.stripLeading().startsWith("<") && OVF_ROOT.matcher(text).find()) {
            return OVF;
        }
        if (isTar(start)) {
            return TAR;
        }
        if (MARKUP_START.matcher(text).lookingAt()) {
            return MARKUP;
        }
        return end.length >= TRAILER_BYTES && hasSign(end, end.length - TRAILER_BYTES, DMG_TRAILER)
                ? DMG
                : null;
    }

    private static boolean hasSign(byte[] start, int offset, String sign) {
        if (start.length < offset + sign.length()) {
            return false;
        }
        for (int i = 0; i < sign.length(); i++) {
            if (sign.charAt(i) != '?' && sign.charAt(i) != (start[offset + i] & 0xFF)) {
                return false;
            }
        }
        return true;
    }

    /** The beginning as text, without a byte order mark. */
    static String text(byte[] start, int bytesMax) {
        int mark = start.length < 2 ? 0 : ((start[0] & 0xFF) << 8) | (start[1] & 0xFF);
        Charset charset =
                mark == 0xFEFF || mark == 0xFFFE ? StandardCharsets.UTF_16 : StandardCharsets.UTF_8;
        String text = new String(start, 0, Math.min(start.length, bytesMax), charset);
        return text.startsWith("\uFEFF") ? text.substring(1) : text;
    }

    /** A VMDK descriptor file starts with comments, followed by a version line. */
    private static boolean isVmdkDescriptor(String text) {
        return text.lines()
                .map(String::strip)
                .filter(line -> !line.isEmpty() && !line.startsWith("#"))
                .findFirst()
                .filter(line -> line.matches("version ?= ?[123]"))
                .isPresent();
    }

    /** Verifies the first header's checksum, because V7 tar has no magic number. */
    private static boolean isTar(byte[] start) {
        if (start.length < TAR_BLOCK || start[0] == 0) {
            return false;
        }
        int sum = 0;
        for (int i = 0; i < TAR_BLOCK; i++) {
            sum += i >= TAR_CHECKSUM && i < TAR_CHECKSUM_END ? ' ' : start[i] & 0xFF;
        }
        String told =
                new String(
                        start,
                        TAR_CHECKSUM,
                        TAR_CHECKSUM_END - TAR_CHECKSUM,
                        StandardCharsets.ISO_8859_1);
        return told.matches(" *0*" + Integer.toOctalString(sum) + "[ \0]*");
    }

    String description() {
        return description;
    }

    /** Null if an import does not read it, or cannot check that it is whole. */
    @Nullable ImportFormat format() {
        return switch (this) {
            case QCOW2 -> ImportFormat.qcow2;
            case QED -> ImportFormat.qed;
            case VMDK -> ImportFormat.vmdk;
            case VHDX -> ImportFormat.vhdx;
            case VHD -> ImportFormat.vhd;
            case VDI -> ImportFormat.vdi;
            case PARALLELS -> ImportFormat.parallels;
            default -> null;
        };
    }

    Extraction extraction() {
        return extraction;
    }

    String program() {
        return program;
    }
}
