package io.ashlar.chunkstore.rocks;

import io.ashlar.chunkstore.IndexLink;
import io.ashlar.chunkstore.journal.DiskFile;
import io.ashlar.chunkstore.journal.PageFile;
import io.ashlar.chunkstore.journal.SplitFile;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * The page files of a device, open for commits.
 *
 * @param blocks the payload file
 * @param whole the payload file together with its journal, which may be on another disk
 * @param pages the page map
 */
record DeviceFiles(DiskFile blocks, PageFile whole, DiskFile pages) {
    static DeviceFiles open(Path directory, long tag) throws IOException {
        List<DiskFile> opened = new ArrayList<>();
        try {
            DiskFile blocks = openForCommits(directory.resolve(DeviceDirectory.BLOCKS), opened);
            PageFile whole =
                    IndexLink.exists(directory)
                            ? new SplitFile(
                                    openForCommits(
                                            IndexLink.directory(directory)
                                                    .resolve(DeviceDirectory.JOURNAL),
                                            opened),
                                    blocks,
                                    tag)
                            : blocks;
            return new DeviceFiles(
                    blocks, whole, DiskFile.openOrCreate(directory.resolve(DeviceDirectory.PAGES)));
        } catch (IOException | RuntimeException | Error e) {
            for (DiskFile file : opened) {
                file.close();
            }
            throw e;
        }
    }

    private static DiskFile openForCommits(Path path, List<DiskFile> opened) throws IOException {
        DiskFile file = DiskFile.open(path);
        opened.add(file);
        file.openForCommits();
        return file;
    }

    void close() throws IOException {
        try {
            pages.close();
        } finally {
            whole.close();
        }
    }
}
