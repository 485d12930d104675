package io.ashlar.cli.transfer;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import java.util.SequencedMap;
import java.util.zip.DeflaterOutputStream;
import java.util.zip.GZIPOutputStream;
import org.apache.commons.compress.archivers.tar.TarArchiveEntry;
import org.apache.commons.compress.archivers.tar.TarArchiveOutputStream;

/** Builds an OVA in memory. */
public final class TestOva {
    static final int GRAIN = 64 << 10;
    static final String STREAM_OPTIMIZED =
            "http://www.vmware.com/interfaces/specifications/vmdk.html#streamOptimized";

    private static final int SECTOR = 512;

    final SequencedMap<String, byte[]> members = new LinkedHashMap<>();

    public static String descriptor(String files, String disks) {
        return """
        <?xml version="1.0"?>
        <Envelope xmlns="http://schemas.dmtf.org/ovf/envelope/1"
                  xmlns:ovf="http://schemas.dmtf.org/ovf/envelope/1">
          <References>%s</References>
          <DiskSection><Info>Disks</Info>%s</DiskSection>
          <VirtualSystem ovf:id="vm">
            <ProductSection><Property ovf:key="scratch" ovf:value="2"/></ProductSection>
          </VirtualSystem>
        </Envelope>
        """
                .formatted(files, disks);
    }

    static String file(int number, String href, String more) {
        return "<File ovf:id='file%s' ovf:href='%s' %s/>".formatted(number, href, more);
    }

    static String disk(int number, long bytes) {
        return "<Disk ovf:diskId='vmdisk%1$s' ovf:fileRef='file%1$s' ovf:capacity='%2$s' ovf:format='%3$s'/>"
                .formatted(number, bytes, STREAM_OPTIMIZED);
    }

    public TestOva add(String name, String text) {
        return add(name, text.getBytes(StandardCharsets.UTF_8));
    }

    TestOva add(String name, byte[] contents) {
        members.put(name, contents);
        return this;
    }

    TestOva addChunks(String name, byte[] contents, int chunkBytes) {
        for (int at = 0; at < contents.length; at += chunkBytes) {
            add(
                    String.format(Locale.ROOT, "%s.%09d", name, at / chunkBytes),
                    Arrays.copyOfRange(contents, at, Math.min(contents.length, at + chunkBytes)));
        }
        return this;
    }

    /**
     * Appends a manifest of all members so far.
     *
     * @param line the format of a line, with the name and the digest as arguments
     */
    TestOva addManifest(String algorithm, String line) throws NoSuchAlgorithmException {
        StringBuilder text = new StringBuilder();
        for (Map.Entry<String, byte[]> member : members.entrySet()) {
            byte[] digest = MessageDigest.getInstance(algorithm).digest(member.getValue());
            text.append(line.formatted(member.getKey(), HexFormat.of().formatHex(digest)));
        }
        return add("vm.mf", text.toString());
    }

    TestOva addManifest() throws NoSuchAlgorithmException {
        return addManifest("SHA-256", "SHA256(%s)= %s\n");
    }

    public byte[] tar() throws IOException {
        var bytes = new ByteArrayOutputStream();
        try (var tar = new TarArchiveOutputStream(bytes, StandardCharsets.UTF_8.name())) {
            for (Map.Entry<String, byte[]> member : members.entrySet()) {
                TarArchiveEntry entry = new TarArchiveEntry(member.getKey());
                entry.setSize(member.getValue().length);
                tar.putArchiveEntry(entry);
                tar.write(member.getValue());
                tar.closeArchiveEntry();
            }
        }
        return bytes.toByteArray();
    }

    static byte[] gzip(byte[] contents) throws IOException {
        var bytes = new ByteArrayOutputStream();
        try (OutputStream out = new GZIPOutputStream(bytes)) {
            out.write(contents);
        }
        return bytes.toByteArray();
    }

    /**
     * A stream-optimized VMDK of at most 32 MiB, with its tables at the end as VMware writes it.
     * The first grain's marker is at byte {@link #GRAIN}.
     */
    static byte[] vmdk(byte[] disk, String parentCid) throws IOException {
        ByteBuffer file = ByteBuffer.allocate(2 * (disk.length + GRAIN));
        file.order(ByteOrder.LITTLE_ENDIAN);
        header(file, disk.length, -1);
        String descriptor =
                "# Disk DescriptorFile\nversion=1\nCID=1\nparentCID=%s\ncreateType=\"streamOptimized\"\n";
        file.put(descriptor.formatted(parentCid).getBytes(StandardCharsets.US_ASCII));
        file.position(GRAIN);
        int[] table = new int[512];
        for (int at = 0; at < disk.length; at += GRAIN) {
            byte[] grain = Arrays.copyOfRange(disk, at, Math.min(disk.length, at + GRAIN));
            if (!Arrays.equals(grain, new byte[grain.length])) {
                var deflated = new ByteArrayOutputStream();
                try (OutputStream out = new DeflaterOutputStream(deflated)) {
                    out.write(grain);
                }
                table[at / GRAIN] = file.position() / SECTOR;
                pad(file.putLong(at / SECTOR).putInt(deflated.size()).put(deflated.toByteArray()));
            }
        }
        int tableSector = marker(file, 4, 1);
        Arrays.stream(table).forEach(file::putInt);
        int directorySector = marker(file, 1, 2);
        pad(file.putInt(tableSector));
        marker(file, 1, 3);
        header(file, disk.length, directorySector);
        marker(file, 0, 0);
        return Arrays.copyOf(file.array(), file.position());
    }

    static byte[] vmdk(byte[] disk) throws IOException {
        return vmdk(disk, "ffffffff");
    }

    private static void header(ByteBuffer file, int diskBytes, long directorySector) {
        file.put("KDMV".getBytes(StandardCharsets.US_ASCII)).putInt(3).putInt(0x30001);
        file.putLong(diskBytes / SECTOR).putLong(GRAIN / SECTOR).putLong(1).putLong(1).putInt(512);
        file.putLong(0).putLong(directorySector).putLong(GRAIN / SECTOR);
        pad(file.put("\0\n \r\n".getBytes(StandardCharsets.US_ASCII)).putShort((short) 1));
    }

    /** Returns the sector after the marker. */
    private static int marker(ByteBuffer file, long sectors, int type) {
        pad(file.putLong(sectors).putInt(0).putInt(type));
        return file.position() / SECTOR;
    }

    private static void pad(ByteBuffer file) {
        file.position(Math.ceilDiv(file.position(), SECTOR) * SECTOR);
    }
}
