package io.ashlar.chunkstore;

import io.ashlar.common.RandomSource;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** Ways to damage each kind of file of a closed device that has the smallest journal. */
enum FileDamage {
    SUPERBLOCK,
    JOURNAL,
    PAYLOAD,
    MANIFEST_TAIL,
    MANIFEST,
    TABLE,
    BLOB,
    CURRENT,
    OPTIONS,
    PAGE_MAP,
    FLUSH_STAMP,
    SYNC_MARKER,
    RESERVE,
    IDENTITY;

    private static final int PAGE_BYTES = 4096;
    private static final int JOURNAL_PAGES = (int) (DeviceConfig.JOURNAL_BYTES_MIN / PAGE_BYTES);

    /** Returns what it did, which is nothing if the device has no such file. */
    String apply(Path device, RandomSource random) throws IOException {
        Path blocks = device.resolve("blocks");
        return switch (this) {
            case SUPERBLOCK -> flipInPage(blocks, random.nextInt(2), 56, random);
            case JOURNAL -> flipInPage(blocks, 2 + random.nextInt(JOURNAL_PAGES), 256, random);
            case PAYLOAD -> {
                int pages = (int) (Files.size(blocks) / PAGE_BYTES) - 2 - JOURNAL_PAGES;
                int page = 2 + JOURNAL_PAGES + random.nextInt(pages);
                yield flipInPage(blocks, page, PAGE_BYTES, random);
            }
            case MANIFEST_TAIL -> {
                Path manifest = manifest(device);
                yield truncate(manifest, Files.size(manifest) - 1 - random.nextInt(1500));
            }
            case MANIFEST -> spoil(manifest(device), random);
            case TABLE -> spoilOne(Images.files(device, ".sst"), random);
            case BLOB -> spoilOne(Images.files(device, ".blob"), random);
            case CURRENT -> spoil(device.resolve("db/CURRENT"), random);
            case OPTIONS ->
                    spoilOne(
                            Images.files(device, "").stream()
                                    .filter(file -> file.toString().contains("/OPTIONS-"))
                                    .toList(),
                            random);
            case PAGE_MAP ->
                    random.nextInt(2) == 0
                            ? flipInPage(
                                    device.resolve("pages"),
                                    random.nextInt(3) * 8192 + random.nextInt(2),
                                    64,
                                    random)
                            : spoil(device.resolve("pages"), random);
            case FLUSH_STAMP ->
                    random.nextInt(2) == 0
                            ? flipInPage(device.resolve("flushed"), random.nextInt(2), 13, random)
                            : spoil(device.resolve("flushed"), random);
            case SYNC_MARKER ->
                    random.nextInt(2) == 0
                            ? flipInPage(device.resolve("synced"), 0, 36, random)
                            : spoil(device.resolve("synced"), random);
            case RESERVE -> spoil(device.resolve("reserve"), random);
            case IDENTITY -> spoil(device.resolve("ashlar-device"), random);
        };
    }

    /** The MANIFEST that RocksDB will open. */
    static Path manifest(Path device) throws IOException {
        return device.resolve("db").resolve(Files.readString(device.resolve("db/CURRENT")).strip());
    }

    private static String spoilOne(List<Path> files, RandomSource random) throws IOException {
        return files.isEmpty() ? "no file" : spoil(files.get(random.nextInt(files.size())), random);
    }

    /** Deletes or truncates the file, or flips a bit in it. */
    private static String spoil(Path file, RandomSource random) throws IOException {
        int size = (int) file.toFile().length();
        int offset = random.nextInt(Math.max(1, size));
        int choice = random.nextInt(4);
        if (size == 0 || choice == 0) {
            Files.deleteIfExists(file);
            return "deleted " + file.getFileName();
        }
        return choice == 1 ? truncate(file, offset) : flip(file, offset);
    }

    private static String flipInPage(Path file, long page, int within, RandomSource random)
            throws IOException {
        return flip(file, page * PAGE_BYTES + random.nextInt(within));
    }

    private static String flip(Path file, long offset) throws IOException {
        if (offset >= file.toFile().length()) {
            return "no such byte";
        }
        try {
            Images.flip(file, offset);
        } catch (IOException e) {
            if (String.valueOf(e.getMessage()).contains("No space left on device")) {
                return "a hole on a full disk";
            }
            throw e;
        }
        return "flipped a bit at " + offset + " of " + file.getFileName();
    }

    static String truncate(Path file, long size) throws IOException {
        try (RandomAccessFile open = new RandomAccessFile(file.toFile(), "rw")) {
            long before = open.length();
            open.setLength(Math.max(0, size));
            return "cut " + file.getFileName() + " from " + before + " to " + open.length();
        }
    }
}
