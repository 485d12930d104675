package io.ashlar.http.support;

import io.ashlar.security.Redaction;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.zip.Deflater;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;
import java.util.zip.ZipOutputStream;

/** Builds a ZIP archive in memory. All text is redacted on its way in. */
public final class BundleWriter {
    private final ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    private final ZipOutputStream zip = new ZipOutputStream(bytes);

    public BundleWriter() {
        zip.setLevel(Deflater.BEST_SPEED);
    }

    public void add(String name, String text) {
        byte[] redacted = Redaction.apply(text).getBytes(StandardCharsets.UTF_8);
        add(name, new ByteArrayInputStream(redacted));
    }

    /** Adds the files of an archive that another writer has made. */
    public void addAll(String prefix, byte[] archive) {
        try (ZipInputStream in = new ZipInputStream(new ByteArrayInputStream(archive))) {
            for (ZipEntry entry = in.getNextEntry(); entry != null; entry = in.getNextEntry()) {
                add(prefix + entry.getName().replace('/', '_'), in);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private void add(String name, InputStream contents) {
        try {
            zip.putNextEntry(new ZipEntry(name));
            contents.transferTo(zip);
            zip.closeEntry();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    public byte[] finish() {
        try {
            zip.close();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return bytes.toByteArray();
    }
}
