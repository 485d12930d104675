package io.ashlar.cli.transfer;

import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** The formats that an import reads, and the file name extensions that stand for them. */
public enum ImportFormat {
    raw("raw data", "raw", "img", "iso"),
    stream("a stream of 'ashlar volume export'", "ash"),
    ova("an OVA", "ova", "ova.gz", "tar", "tar.gz", "tgz"),
    qcow2("a qcow2 image", "qcow2", "qcow"),
    vmdk("a VMDK image", "vmdk"),
    vhd("a VHD image", "vhd", "vpc"),
    vhdx("a VHDX image", "vhdx"),
    vdi("a VDI image", "vdi"),
    qed("a QED image", "qed"),
    parallels("a Parallels image", "hds");

    /** Extensions of other files that are not raw disks. */
    private static final Set<String> FOREIGN =
            Set.of(
                    "gz", "xz", "lzma", "zst", "bz2", "lz4", "lz", "lzo", "zip", "7z", "rar", "ovf",
                    "vma", "xva", "vbk", "avhd", "avhdx", "dmg");

    private final String description;

    @SuppressWarnings("ImmutableEnumChecker") // made by List.of
    private final List<String> extensions;

    ImportFormat(String description, String... extensions) {
        this.description = description;
        this.extensions = List.of(extensions);
    }

    /** Completes "it is ...". */
    String description() {
        return description;
    }

    /** Null if the name stands for none of these formats. */
    static @Nullable ImportFormat named(Path file) {
        for (ImportFormat format : values()) {
            if (format.extensions.stream().anyMatch(each -> hasExtension(file, each))) {
                return format;
            }
        }
        return null;
    }

    /** Whether a file of this name is expected to be something else than raw data. */
    public static boolean isNamedAsPacked(Path file) {
        ImportFormat format = named(file);
        return format == null
                ? FOREIGN.stream().anyMatch(each -> hasExtension(file, each))
                : format != raw;
    }

    private static boolean hasExtension(Path file, String extension) {
        return file.toString().toLowerCase(Locale.ROOT).endsWith("." + extension);
    }
}
